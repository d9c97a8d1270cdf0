package io.skep.api.http;

import static io.skep.fuzz.Laws.require;
import static io.skep.fuzz.Laws.requireEqual;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.api.json.DockerMapper;
import io.skep.fuzz.FuzzTarget;
import io.skep.fuzz.Inputs;
import io.skep.model.spec.IpBlock;
import io.skep.model.spec.NetworkRequest;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.NetworkSpec.IpamPool;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.validation.NetworkSpecs;
import io.skep.model.spec.validation.ServiceSpecs;
import java.net.InetAddress;
import java.util.List;
import org.apache.pekko.util.ByteString;

/** Reads the body of a request as the spec of a service or a network, and validates it. */
public final class SpecTarget implements FuzzTarget {
  private final boolean ofServices;

  private SpecTarget(boolean ofServices) {
    this.ofServices = ofServices;
  }

  /** The target for services. */
  public static SpecTarget services() {
    return new SpecTarget(true);
  }

  /** The target for networks. */
  public static SpecTarget networks() {
    return new SpecTarget(false);
  }

  @Override
  public List<byte[]> seeds() {
    return ofServices
        ? Inputs.of(
            """
            {"Name":"web","Labels":{"io.skep.data.move":"1m30s"},"TaskTemplate":{"ContainerSpec":
            {"Image":"r.example:5000/a/b-c:1.0@sha256:<<64*a>>","Env":["A={{.Task.Slot}}"],
            "Mounts":[{"Type":"volume","Source":"data","Target":"/data"}]},
            "Placement":{"Constraints":["node.role==worker"]}},"Mode":{"Replicated":{"Replicas":3}},
            "UpdateConfig":{"Parallelism":1,"Delay":5,"MaxFailureRatio":0.5},
            "EndpointSpec":{"Ports":[{"TargetPort":80,"PublishedPort":8080}]}}""",
            """
            {"Name":"job","Labels":{"io.skep.cron":"*/5 2 1-3 * MON","io.skep.cron.timezone":"UTC"},
            "TaskTemplate":{"ContainerSpec":{"Image":"app","Healthcheck":{"Test":["NONE"],"Retries":1},
            "Secrets":[{"SecretID":"s","SecretName":"s","File":{"Name":"f","Mode":292}}]},
            "Resources":{"Limits":{"NanoCPUs":1000000000,"MemoryBytes":8388608}},
            "RestartPolicy":{"Condition":"none"}},"Mode":{"ReplicatedJob":{"MaxConcurrent":2}}}""")
        : Inputs.of(
            """
            {"Name":"back-end_1","Driver":"overlay","IPAM":{"Config":[{"Subnet":"10.0.9.0/24",
            "IPRange":"10.0.9.128/25"},{"Subnet":"fd00::/64","Gateway":"fd00::1"}]},
            "Options":{"com.docker.network.driver.overlay.vxlanid_list":"4097,0"}}""");
  }

  @Override
  public List<String> words() {
    return List.of(
        "[null]", "{}", "[]", "\"\"", "true", "1e39", "-0.0", "\\u0000", "\\ud800", "[", "{\"a\":",
        "a-", "/", ":", "::", "::ffff:", ".", "%", "*", ",", "{{", "L", "#", "@daily");
  }

  @Override
  public int rounds() {
    return 1_000;
  }

  @Override
  public boolean accepts(byte[] input) {
    try {
      JsonNode body = JsonBody.read(ByteString.fromArray(input));
      return ofServices ? acceptsService(body) : acceptsNetwork(body);
    } catch (ApiException refused) {
      requireEqual(refused.status(), 400, "the client is at fault");
      return false;
    }
  }

  private static boolean acceptsService(JsonNode body) {
    ServiceSpec sent = DockerMapper.serviceSpec(body, ApiVersion.MAXIMUM);
    if (ServiceSpecs.validateSyntax(sent).isPresent()) {
      return false;
    }
    ServiceSpec spec = ServiceSpecs.normalize(sent, "unnamed");
    if (ServiceSpecs.validate(null, spec).isPresent()) {
      return false;
    }
    requireSameAgain(spec, ServiceSpec.class);
    requireSameAgain(ServiceSpecs.withDefaults(spec), ServiceSpec.class);
    return true;
  }

  private static boolean acceptsNetwork(JsonNode body) {
    NetworkSpec spec = DockerMapper.read(body, NetworkRequest.class).spec();
    if (NetworkSpecs.validate(spec).isPresent()) {
      return false;
    }
    require(spec.requestedVxlans().stream().allMatch(number -> number > 0), "a VXLAN has a number");
    for (IpamPool pool : spec.pools() == null ? List.<IpamPool>of() : spec.pools()) {
      requireEqual(
          InetAddress.ofLiteral(pool.withGateway().gateway()).getAddress().length,
          IpBlock.firstAddress(pool.subnet()).length,
          "a gateway has the IP version of its subnet");
    }
    requireSameAgain(spec, NetworkSpec.class);
    return true;
  }

  /** Clients update an object by sending back what they were shown. */
  private static <T extends Record> void requireSameAgain(T spec, Class<T> type) {
    byte[] shown = DockerMapper.bytes(spec);
    T again = DockerMapper.read(DockerMapper.parse(shown), type);
    requireEqual(DockerMapper.bytes(again), shown, "a spec that is shown reads the same");
  }
}
