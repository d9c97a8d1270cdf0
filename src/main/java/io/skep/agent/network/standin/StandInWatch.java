package io.skep.agent.network.standin;

import io.skep.agent.network.state.DetectedFailures;
import io.skep.agent.network.state.Endpoints;
import io.skep.agent.network.state.NetworkState;
import io.skep.protocol.probe.UdpTaskProber;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs in a process that stands in for the Skep daemon while that is down: detects ended tasks, and
 * removes them from the host's nftables rules and DNS.
 */
public final class StandInWatch {
  private static final Logger LOG = LoggerFactory.getLogger(StandInWatch.class);

  private StandInWatch() {}

  /**
   * Watches on a background thread until this process exits. {@code dnsRules} redirect each
   * container's DNS queries, by PID; {@code updateDns} is called when the ended tasks change.
   */
  public static void start(
      WatchedTasks tasks, Map<Long, List<String>> dnsRules, Consumer<Endpoints> updateDns) {
    Thread.ofPlatform().daemon().name("watch").start(() -> run(tasks, dnsRules, updateDns));
  }

  private static void run(
      WatchedTasks tasks, Map<Long, List<String>> dnsRules, Consumer<Endpoints> updateDns) {
    try {
      StandInState saved = StandInState.read();
      // Take the leader's last state, and drop the nodes that lack this node's IP version.
      NetworkState leaderState = NetworkState.NONE.with(saved.swarm());
      NetworkState state =
          leaderState.node(saved.self()).map(leaderState::reachableFrom).orElse(leaderState);
      StandInRules rules = new StandInRules(saved, state, dnsRules);
      // Asks the other nodes which tasks have ended; "false": a silent host never counts as dead.
      PeerProbes peers =
          new PeerProbes(saved.self(), new UdpTaskProber(System::nanoTime), _ -> false);
      DetectedFailures applied = DetectedFailures.NONE;
      while (true) {
        DetectedFailures failures = peers.poll(state, tasks.current());
        if (!failures.equals(applied) && apply(failures.applyTo(state), rules, updateDns)) {
          applied = failures;
        }
        Thread.sleep(PeerProbes.INTERVAL);
      }
    } catch (IOException e) {
      LOG.warn("cannot read what the daemon knew of the networks", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean apply(
      NetworkState state, StandInRules rules, Consumer<Endpoints> updateDns)
      throws InterruptedException {
    try {
      updateDns.accept(new Endpoints(state));
      rules.write(state);
      return true;
    } catch (IOException | RuntimeException e) {
      LOG.warn("cannot take ended tasks out of this host's rules: {}", e.toString());
      Thread.sleep(Duration.ofSeconds(1));
      return false;
    }
  }
}
