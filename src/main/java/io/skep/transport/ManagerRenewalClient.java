package io.skep.transport;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Tries the managers in turn until one succeeds. Only the leader can renew certificates. Any
 * manager can return the policy (the role and issuer that a certificate should have), but each such
 * request starts with a different manager, because a removed one would miss newer changes.
 */
public final class ManagerRenewalClient implements RenewalClient {
  private final ControlClient client;
  private final Supplier<List<InetSocketAddress>> managers;
  private final AtomicInteger nextStart = new AtomicInteger();

  /** The client must authenticate as this node, and the leader's address must come first. */
  public ManagerRenewalClient(ControlClient client, Supplier<List<InetSocketAddress>> managers) {
    this.client = client;
    this.managers = managers;
  }

  @Override
  public CompletionStage<RenewalResponse> renew(RenewalRequest request) {
    return firstSuccess(
        0, manager -> client.post(manager, JoinRoutes.RENEW_PATH, request, RenewalResponse.class));
  }

  /** The policy also lists the nodes that were removed after the given log index. */
  @Override
  public CompletionStage<CertificatePolicy> policy(long knownIndex) {
    String path = JoinRoutes.POLICY_PATH + "?" + JoinRoutes.KNOWN_INDEX_PARAM + "=" + knownIndex;
    return firstSuccess(
        nextStart.getAndIncrement(), manager -> client.get(manager, path, CertificatePolicy.class));
  }

  private <T> CompletionStage<T> firstSuccess(
      int from, Function<InetSocketAddress, CompletionStage<T>> call) {
    List<InetSocketAddress> addresses = managers.get();
    if (addresses.isEmpty()) {
      return CompletableFuture.failedFuture(
          new ControlException(503, "no manager of the swarm is known"));
    }
    return attempt(addresses, Math.floorMod(from, addresses.size()), addresses.size(), call);
  }

  private <T> CompletionStage<T> attempt(
      List<InetSocketAddress> addresses,
      int index,
      int remaining,
      Function<InetSocketAddress, CompletionStage<T>> call) {
    CompletionStage<T> response = call.apply(addresses.get(index));
    if (remaining == 1) {
      return response;
    }
    return response.exceptionallyCompose(
        failure -> attempt(addresses, (index + 1) % addresses.size(), remaining - 1, call));
  }
}
