// Registers MY-APP with Netflix's client, and prints what it knows whenever that changes: "APP:PORT ...".
import com.netflix.appinfo.ApplicationInfoManager;
import com.netflix.appinfo.InstanceInfo;
import com.netflix.appinfo.MyDataCenterInstanceConfig;
import com.netflix.appinfo.providers.EurekaConfigBasedInstanceInfoProvider;
import com.netflix.config.ConfigurationManager;
import com.netflix.discovery.DefaultEurekaClientConfig;
import com.netflix.discovery.DiscoveryClient;
import com.netflix.discovery.shared.Application;
import com.netflix.discovery.shared.transport.jersey3.Jersey3TransportClientFactories;
import java.util.Map;
import java.util.TreeSet;

public class Follow {
  public static void main(String[] args) throws Exception {
    Map.of("eureka.serviceUrl.default", args[0], "eureka.shouldUseDns", "false",
           "eureka.client.refresh.interval", "1", "eureka.appinfo.initial.replicate.time", "0",
           "eureka.name", "My-App", "eureka.port", "9090", "eureka.lease.renewalInterval", "1",
           "eureka.lease.duration", "10", "eureka.appinfo.replicate.interval", "1")
        .forEach(ConfigurationManager.getConfigInstance()::setProperty);
    var settings = new MyDataCenterInstanceConfig();
    var self = new ApplicationInfoManager(settings, new EurekaConfigBasedInstanceInfoProvider(settings).get());
    self.setInstanceStatus(InstanceInfo.InstanceStatus.UP);
    var client = new DiscoveryClient(self, new DefaultEurekaClientConfig(),
                                     Jersey3TransportClientFactories.getInstance());
    // Each line of input is a new status.
    new Thread(() -> new java.util.Scanner(System.in).forEachRemaining(
        status -> self.setInstanceStatus(InstanceInfo.InstanceStatus.valueOf(status)))).start();
    for (String told = ""; ; Thread.sleep(100)) {
      var found = new TreeSet<String>();
      for (Application app : client.getApplications().getRegisteredApplications()) {
        app.getInstances().forEach(each -> found.add(app.getName() + ":" + each.getPort()));
      }
      String text = String.join(" ", found);
      if (!text.equals(told)) System.out.println(text);
      told = text;
    }
  }
}
