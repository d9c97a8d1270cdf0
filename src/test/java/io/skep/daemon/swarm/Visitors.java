package io.skep.daemon.swarm;

import static io.skep.testbed.Wait.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.ca.CertificateAuthority;
import io.skep.ca.Credentials;
import io.skep.ca.Identity;
import io.skep.daemon.manager.SessionPeers;
import io.skep.model.spec.node.NodeRole;
import io.skep.testdata.TestPki;
import io.skep.transport.JoinClient;
import io.skep.transport.JoinedNode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** All kinds of clients that may try a swarm's ports, by their relation to the swarm. */
public final class Visitors {
  private final SwarmMember swarm;
  private final TestPki pki;

  private Visitors(SwarmMember swarm, TestPki pki) {
    this.swarm = swarm;
    this.pki = pki;
  }

  /**
   * Returns their credentials; null for a client without any. Rotates the root CA in the process.
   */
  public static Map<String, @Nullable Credentials> of(SwarmMember swarm, Path folder) {
    Identity first = swarm.membership().context().credentials().identity();
    TestPki pki = new TestPki(folder, first.cluster().value());
    Visitors visitors = new Visitors(swarm, pki);
    Instant now = Instant.now();
    Credentials old = visitors.signed(first, now);
    swarm.rotate();

    Map<String, @Nullable Credentials> who = new LinkedHashMap<>();
    who.put("nobody", null);
    who.put("worker", visitors.join("Worker"));
    who.put("manager", visitors.join("Manager"));
    who.put("demoted", visitors.demoted(visitors.join("Manager")));
    who.put("removed", visitors.removed(visitors.demoted(visitors.join("Manager"))));
    who.put("stranger", visitors.signed(pki.identity("x", NodeRole.MANAGER), now));
    who.put("foreign", new TestPki(folder, "another").manager(first.node().value()));
    who.put("expired", visitors.signed(first, now.minus(Duration.ofHours(2))));
    who.put("old-root", old);
    return Collections.unmodifiableMap(who);
  }

  private Credentials signed(Identity identity, Instant from) {
    CertificateAuthority by = swarm.authority();
    return pki.credentials(TestPki.certified(by, by.certificatePem(), identity, from));
  }

  private Credentials join(String role) {
    JoinedNode joinedNode =
        await(
            new JoinClient(swarm.actors, SessionPeers.CONTROL)
                .start(
                    new JoinClient.JoinData(
                        swarm.token(role), "active", "127.0.0.1", "127.0.0.1:1", null),
                    List.of(swarm.state().controlAddress()))
                .result());
    return pki.credentials(joinedNode.certificate());
  }

  private Credentials demoted(Credentials node) {
    String path = "/nodes/" + node.identity().node();
    JsonNode seen = swarm.get(path);
    swarm.post(
        path + "/update?version=" + seen.at("/Version/Index").asLong(),
        "{\"Role\":\"worker\",\"Availability\":\"active\"}");
    return node;
  }

  private Credentials removed(Credentials node) {
    swarm.delete("/nodes/" + node.identity().node() + "?force=true");
    return node;
  }
}
