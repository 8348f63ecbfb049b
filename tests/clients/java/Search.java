// Runs one OpenSearch node with the settings given as NAME=VALUE.
import java.util.List;
import org.opensearch.common.settings.Settings;
import org.opensearch.env.Environment;
import org.opensearch.node.Node;
import org.opensearch.transport.Netty4Plugin;

public class Search {
  public static void main(String[] arguments) throws Exception {
    Settings.Builder settings = Settings.builder();
    for (String each : arguments) {
      String[] parts = each.split("=", 2);
      settings.put(parts[0], parts[1]);
    }
    new Node(new Environment(settings.build(), null), List.of(Netty4Plugin.class), true) {}.start();
    Thread.currentThread().join();
  }
}
