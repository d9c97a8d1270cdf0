package io.skep.raft.ratis;

import java.io.Closeable;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.util.PeerProxyMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the addresses that this Raft member uses for the others. Ratis would otherwise keep each
 * member's first address until the process ends, even after a new address is committed.
 */
public final class PeerAddresses {
  private static final Logger LOG = LoggerFactory.getLogger(PeerAddresses.class);

  private final RaftServer server;
  private final Map<RaftPeerId, String> addressesInUse = new HashMap<>();
  private final Map<RaftPeerId, Redirect> redirects = new ConcurrentHashMap<>();

  /** Connect to a member at {@code actual} as long as its address is {@code configured}. */
  private record Redirect(String configured, String actual) {}

  public PeerAddresses(RaftServer server) {
    this.server = server;
  }

  /** Makes {@link #update} use another address for a member, until a new one is committed. */
  public void redirect(RaftPeer member, String address) {
    redirects.put(member.getId(), new Redirect(member.getAddress(), address));
  }

  /** Applies the addresses of the latest configuration. Can be called often. */
  public synchronized void update(Collection<RaftPeer> members) {
    for (var member : members) {
      var redirect =
          redirects.computeIfPresent(
              member.getId(), (id, it) -> it.configured().equals(member.getAddress()) ? it : null);
      var address = redirect == null ? member.getAddress() : redirect.actual();
      var previous =
          Objects.requireNonNullElse(
              addressesInUse.put(member.getId(), address), member.getAddress());
      if (!previous.equals(address)) {
        LOG.info("the address of manager {} is now {} (was {})", member.getId(), address, previous);
        replaceAddress(RaftPeer.newBuilder(member).setAddress(address).build());
      }
    }
  }

  private void replaceAddress(RaftPeer member) {
    // without Skep's wrapper
    if (JointElections.unwrappedRpc(server) instanceof RaftServerRpcWithProxy<?, ?> rpc) {
      PeerProxyMap<?> proxies = rpc.getProxies();
      try {
        Object old;
        synchronized (Objects.requireNonNull(readPrivateField("resetLock", proxies))) {
          old =
              ((Map<?, ?>) Objects.requireNonNull(readPrivateField("peers", proxies)))
                  .remove(member.getId());
          proxies.addRaftPeers(List.of(member));
        }
        if (old != null) {
          disconnect(old);
        }
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("this version of Ratis stores addresses elsewhere", e);
      }
    }
  }

  /** Closes the connection of a replaced proxy entry. If closed earlier, Ratis would reopen it. */
  private static void disconnect(Object entry) throws ReflectiveOperationException {
    var closeMethod = entry.getClass().getDeclaredMethod("setNullProxyAndClose");
    closeMethod.setAccessible(true);
    if (((Optional<?>) closeMethod.invoke(entry)).orElse(null) instanceof Closeable connection) {
      try {
        connection.close();
      } catch (IOException e) {
        LOG.debug("could not close the connection to a former address", e);
      }
    }
  }

  /** Reads a private field, because Ratis has no API to replace an address. */
  private static Object readPrivateField(String field, PeerProxyMap<?> proxies)
      throws ReflectiveOperationException {
    var found = PeerProxyMap.class.getDeclaredField(field);
    found.setAccessible(true);
    return found.get(proxies);
  }
}
