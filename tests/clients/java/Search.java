// Runs one OpenSearch node with the settings given as NAME=VALUE.
import java.util.List;
import org.opensearch.Version;
import org.opensearch.common.settings.Settings;
import org.opensearch.env.Environment;
import org.opensearch.node.Node;
import org.opensearch.plugins.PluginInfo;
import org.opensearch.transport.Netty4ModulePlugin;

public class Search {
  public static void main(String[] arguments) throws Exception {
    Settings.Builder settings = Settings.builder();
    for (String each : arguments) {
      String[] parts = each.split("=", 2);
      settings.put(parts[0], parts[1]);
    }
    var netty = new PluginInfo("netty", "", "1", Version.CURRENT, "25", Netty4ModulePlugin.class.getName(), null,
                               List.of(), false);
    new Node(new Environment(settings.build(), null), List.of(netty), true) {}.start();
    Thread.currentThread().join();
  }
}
