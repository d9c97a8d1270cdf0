package io.skep.node;

import io.skep.entity.cluster.Cluster;
import io.skep.model.EntityKind;
import io.skep.model.Sealed;
import io.skep.state.LiveView;
import io.skep.state.Versioned;
import io.skep.state.ViewListener;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Locks or unlocks this manager's key store according to the swarm's autolock setting. */
public final class Autolock implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Autolock.class);

  private final NodeKeys nodeKeys;
  private final LiveView liveView; // The swarm's current state.
  private final ViewListener listener;
  private @Nullable Sealed appliedKey; // The encrypted unlock key; null if autolock is off.
  private boolean hasApplied;

  public Autolock(NodeKeys nodeKeys, LiveView liveView) {
    this.nodeKeys = nodeKeys;
    this.liveView = liveView;
    this.listener =
        ViewListener.of(
            Set.of(EntityKind.SWARM), (_, _) -> Thread.ofVirtual().name("lock").start(this::apply));
    liveView.addListener(listener);
    apply();
  }

  /** Reads the setting from the current state, not an event, because threads run in any order. */
  private synchronized void apply() {
    Versioned<Cluster> cluster = liveView.current().cluster();
    if (cluster == null) {
      return;
    }
    Sealed desiredKey = isEnabled(cluster.value()) ? cluster.value().unlockKey() : null;
    if (hasApplied && Objects.equals(desiredKey, appliedKey)) {
      return;
    }
    try {
      nodeKeys.lock(desiredKey);
      appliedKey = desiredKey;
      hasApplied = true;
    } catch (RuntimeException e) {
      LOG.error(
          "the keys of this manager could not be {}", desiredKey == null ? "opened" : "locked", e);
    }
  }

  static boolean isEnabled(Cluster cluster) {
    return cluster.spec().encryptionConfig() != null
        && cluster.spec().encryptionConfig().autoLockManagers();
  }

  /** Applies the latest setting once more, since it may have changed just before. */
  @Override
  public void close() {
    liveView.removeListener(listener);
    apply();
  }
}
