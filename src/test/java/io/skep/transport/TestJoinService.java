package io.skep.transport;

import io.skep.ca.Identity;
import io.skep.ca.JoinToken;
import io.skep.ca.Roster;
import io.skep.model.NodeId;
import io.skep.model.spec.node.NodeRole;
import io.skep.testdata.TestPki;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** A join service for a small swarm, with its nodes in memory. */
final class TestJoinService implements JoinService {
  final TestPki pki;
  final String workerToken;
  final String managerToken;
  final Map<NodeId, NodeRole> roles = new ConcurrentHashMap<>();
  final List<String> from = new CopyOnWriteArrayList<>();
  final List<NodeId> removed = new CopyOnWriteArrayList<>();
  final AtomicInteger asked = new AtomicInteger();
  volatile String issuer;
  volatile LeaderInfo lead = new LeaderInfo.ThisNode();
  volatile Duration valid = Duration.ofHours(1);
  volatile Duration skew = Duration.ZERO;

  TestJoinService(TestPki pki) {
    this.pki = pki;
    this.issuer = String.valueOf(pki.root().tlsInfo().certIssuerPublicKey());
    this.workerToken = JoinToken.create(pki.root().certificate(), new SecureRandom());
    this.managerToken = JoinToken.create(pki.root().certificate(), new SecureRandom());
  }

  @Override
  public String rootCertificate() {
    return pki.root().certificate();
  }

  @Override
  public List<ManagerAddress> managers() {
    return List.of(new ManagerAddress("m1", "127.0.0.1:2377", true));
  }

  @Override
  public LeaderInfo leader() {
    return lead;
  }

  @Override
  public CompletionStage<NodeJoinResponse> admit(NodeJoinRequest ask, String address) {
    asked.incrementAndGet();
    from.add(address);
    NodeRole role =
        JoinToken.roleOf(ask.token(), workerToken, managerToken)
            .orElseThrow(JoinService::invalidToken);
    Identity identity = pki.identity("n" + asked.get(), role);
    roles.put(identity.node(), role);
    return CompletableFuture.completedFuture(
        new NodeJoinResponse(
            identity.node().value(),
            identity.cluster().value(),
            role.toString(),
            sign(ask.request(), identity),
            rootCertificate(),
            List.of("127.0.0.1:2377")));
  }

  @Override
  public CompletionStage<RenewalResponse> renew(NodeId node, RenewalRequest ask) {
    asked.incrementAndGet();
    NodeRole role = roles.getOrDefault(node, NodeRole.WORKER);
    Identity identity = pki.identity(node.value(), role);
    return CompletableFuture.completedFuture(
        new RenewalResponse(role.toString(), sign(ask.request(), identity), rootCertificate()));
  }

  @Override
  public CertificatePolicy policy(NodeId node, long known) {
    return new CertificatePolicy(
        roles.getOrDefault(node, NodeRole.WORKER).toString(),
        issuer,
        rootCertificate(),
        new Roster(removed.size(), List.of(), removed.subList((int) known, removed.size())));
  }

  @Override
  public CompletionStage<RenewalResponse> readmit(RejoinRequest ask, String address) {
    return renew(
        ask.proof().verify(ask.request(), rootCertificate()).node(),
        new RenewalRequest(ask.request()));
  }

  private String sign(String request, Identity identity) {
    return pki.authority().sign(request, identity, valid, Instant.now().plus(skew));
  }
}
