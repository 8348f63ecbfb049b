// A Spring Cloud Consul application. It registers itself, and serves a property and a service's ports.
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@EnableAutoConfiguration
@RestController
public record Shop(Environment environment, DiscoveryClient discovery) {
  public record View(String release, List<Integer> ports) {}

  @GetMapping("/")
  public View view() {
    return new View(environment.getProperty("release"),
        discovery.getInstances("canary").stream().map(ServiceInstance::getPort).toList());
  }

  static void main(String[] arguments) {
    SpringApplication.run(Shop.class, arguments);
  }
}
