package io.skep.daemon.recovery;

import static io.skep.testbed.Wait.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.skep.ca.CertificateAuthority;
import io.skep.ca.CertificateRequest;
import io.skep.ca.Credentials;
import io.skep.ca.NodeCertificate;
import io.skep.ca.RootCa;
import io.skep.node.NodeKeys;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The machines of a swarm whose root key the test knows, so that it can age their certificates. */
final class Hosts implements AutoCloseable {
  final RootCa root = RootCa.create(Instant.now().minus(Duration.ofDays(500)), new SecureRandom());
  private final Path folder;
  private final List<Host> all = new ArrayList<>();

  Hosts(Path folder) {
    this.folder = folder;
  }

  Host add() {
    Host host = new Host(folder.resolve("h" + all.size()));
    all.add(host);
    return host;
  }

  /** Creates the swarm. */
  Host first() {
    Host manager = add().start();
    manager.run("docker swarm init");
    rotate(manager, root);
    awaitRoot(manager, root);
    return manager;
  }

  static void rotate(Host manager, RootCa to) {
    manager.update(
        spec ->
            spec.putObject("CAConfig")
                .put("SigningCACert", to.certificate())
                .put("SigningCAKey", to.key()));
  }

  static void awaitRoot(Host manager, RootCa root) {
    eventually(
        () ->
            assertThat(manager.api().get("/swarm").at("/TLSInfo/TrustRoot").asText())
                .isEqualTo(root.certificate()));
  }

  Host join(Host manager, String role) {
    Host host = add().start();
    host.run(manager.run("docker swarm join-token " + role));
    return host;
  }

  /** Gives a stopped host the certificate that it would have got at another time. */
  void issue(Host host, Instant at) {
    issue(NodeKeys.open(host.swarm()), at);
  }

  void issue(NodeKeys keys, Instant at) {
    Credentials own = keys.credentials();
    CertificateRequest request = CertificateRequest.create(new SecureRandom());
    String chain =
        CertificateAuthority.of(root.certificate(), root.key())
            .sign(request.request(), own.identity(), Duration.ofDays(90), at);
    own.replace(new NodeCertificate(request.key(), chain, root.certificate()));
  }

  /** Stops these hosts, and leaves them as they would be a year later. */
  void offForAYear(Host... hosts) {
    Stream.of(hosts).forEach(Host::close);
    Stream.of(hosts).forEach(host -> issue(host, Instant.now().minus(Duration.ofDays(365))));
  }

  /** Runs a command that must fail, and returns its error. */
  static String refusal(Host host, String command) {
    return catchThrowable(() -> host.run(command)).getMessage().replace("\\\"", "\"");
  }

  static void awaitState(Host manager, String node, String state) {
    eventually(
        () ->
            assertThat(manager.api().get("/nodes/" + node).at("/Status/State").asText())
                .isEqualTo(state));
  }

  /** Checks that the swarm has exactly these nodes, and that each starts a new task. */
  static void assertWorks(Host manager, Host... others) {
    List<Host> nodes = Stream.concat(Stream.of(manager), Stream.of(others)).toList();
    nodes.forEach(node -> awaitState(manager, node.id(), "ready"));
    assertThat(manager.api().get("/nodes")).hasSize(nodes.size());
    String service = everywhere(manager, "probe" + System.nanoTime());
    eventually(
        () ->
            assertThat(manager.api().get("/tasks"))
                .filteredOn(task -> task.path("ServiceID").asText().equals(service))
                .filteredOn(task -> task.at("/Status/State").asText().equals("running"))
                .hasSize(nodes.size()));
    for (Host node : nodes) {
      eventually(
          () -> assertThat(node.health("certificate") + node.health("swarm")).isEqualTo("okok"));
    }
  }

  /** Creates a global service, and returns its ID. */
  static String everywhere(Host manager, String name) {
    return manager
        .api()
        .post(
            "/services/create",
            "{'Name':'%s','Mode':{'Global':{}},'TaskTemplate':{'ContainerSpec':{'Image':'a:1'}}}"
                .formatted(name))
        .path("ID")
        .asText();
  }

  @Override
  public void close() {
    all.reversed().forEach(Host::close);
  }
}
