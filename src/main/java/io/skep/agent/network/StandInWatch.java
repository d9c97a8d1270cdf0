package io.skep.agent.network;

import io.skep.protocol.probe.UdpTaskProber;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** While the daemon is down, detects ended tasks and removes them from the host's rules and DNS. */
final class StandInWatch {
  private static final Logger LOG = LoggerFactory.getLogger(StandInWatch.class);

  private StandInWatch() {}

  /**
   * Watches on a background thread until this process exits.
   *
   * @param nameRules the rules that redirect each container's DNS queries, by PID
   * @param names receives the new endpoints whenever the detected failures change
   */
  static void start(
      WatchedTasks tasks, Map<Long, List<String>> nameRules, Consumer<Endpoints> names) {
    Thread.ofPlatform().daemon().name("watch").start(() -> run(tasks, nameRules, names));
  }

  private static void run(
      WatchedTasks tasks, Map<Long, List<String>> nameRules, Consumer<Endpoints> names) {
    try {
      StandInState left = StandInState.read();
      NetworkState all = NetworkState.NONE.with(left.swarm());
      NetworkState state = all.node(left.self()).map(all::reachableFrom).orElse(all);
      StandInRules rules = new StandInRules(left, state, nameRules);
      PeerProbes peers =
          new PeerProbes(left.self(), new UdpTaskProber(System::nanoTime), _ -> false);
      Losses applied = Losses.NONE;
      while (true) {
        Losses losses = peers.look(state, tasks.current());
        if (!losses.equals(applied) && apply(losses.applyTo(state), rules, names)) {
          applied = losses;
        }
        Thread.sleep(PeerProbes.INTERVAL);
      }
    } catch (IOException e) {
      LOG.warn("cannot read what the daemon knew of the networks", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean apply(NetworkState now, StandInRules rules, Consumer<Endpoints> names)
      throws InterruptedException {
    try {
      names.accept(new Endpoints(now));
      rules.write(now);
      return true;
    } catch (IOException | RuntimeException e) {
      LOG.warn("cannot take ended tasks out of this host's rules: {}", e.toString());
      Thread.sleep(Duration.ofSeconds(1));
      return false;
    }
  }
}
