package io.skep.leader;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentAnswer.Transferred;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AgentQuestions;
import io.skep.protocol.Cargo;
import io.skep.protocol.Ticket;
import io.skep.state.SwarmView;
import io.skep.state.Versioned;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Has one node send an image or volumes to another, and watches both. Only for swarms of format 4.
 * Thread-safe.
 */
public record Transfers(Supplier<SwarmView> view, AgentQuestions agents) {
  private static final Duration ANSWER = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofMillis(500);

  /** How many questions in a row a node may leave unanswered. */
  private static final int SILENT = 3;

  /** For how many more answers a broken link waits for the other end to tell the reason. */
  private static final int EXPLAINING = 4;

  private static final int KEY = 32;

  /** Follows a transfer. */
  @FunctionalInterface
  public interface Watcher {
    /** Learns how far it is, about twice a second; returns whether it is still wanted. */
    boolean goesOn(long done, long total);
  }

  /**
   * What has come of a transfer.
   *
   * @param sent how many bytes the sender has written
   * @param error empty if it has succeeded
   * @param failedOn the node whose carrier has failed; null if the way between the nodes has, or a
   *     node was silent or busy, so that the same transfer may well succeed later
   */
  public record Outcome(long sent, String error, @Nullable NodeId failedOn) {
    /** Whether the cargo has arrived. */
    public boolean succeeded() {
      return error.isEmpty();
    }
  }

  /** Returns when the transfer has ended, or the watcher no longer wants it. */
  public Outcome run(NodeId from, NodeId to, Cargo cargo, Watcher watcher) {
    String id = HexFormat.of().formatHex(random(16));
    String key = key();
    String relay = relay(from, to);
    Function<NodeId, Ticket> ticket =
        node ->
            new Ticket(
                id,
                addresses(view.get().node(node).stream()).contains(relay) ? Ticket.OWN : relay,
                key);
    End sender = new End(from, new AgentQuestion.Transfer(ticket.apply(from), true, cargo));
    End receiver = new End(to, new AgentQuestion.Transfer(ticket.apply(to), false, cargo));
    List<End> both = List.of(sender, receiver);
    int explaining = EXPLAINING;
    String unwanted = "";
    while (both.stream().anyMatch(end -> !end.state.ended())
        && both.stream().noneMatch(End::isAtFault)
        && (both.stream().noneMatch(End::hasFailed) || explaining-- > 0)
        && unwanted.isEmpty()) {
      CompletableFuture.allOf(sender.ask(), receiver.ask()).join();
      Transferred further = sender.state.total() > 0 ? sender.state : receiver.state;
      unwanted = watcher.goesOn(further.done(), further.total()) ? "" : "it was called off";
      LockSupport.parkNanos(sender.silent + receiver.silent > 0 ? PAUSE.toNanos() : 0);
    }
    boolean ended = both.stream().allMatch(end -> end.state.ended());
    both.stream().filter(end -> !end.state.ended() || end.silent > 0).forEach(End::cancel);
    long sent = sender.state.sent();
    return both.stream()
        .filter(End::hasFailed)
        .min(Comparator.comparingInt(end -> end.isAtFault() ? 0 : end.silent > 0 ? 1 : 2))
        .map(end -> new Outcome(sent, end.words(), end.isAtFault() ? end.node : null))
        .orElse(new Outcome(sent, ended ? "" : unwanted, null));
  }

  /** An end that is a manager saves a hop; else any manager that answers will do. */
  private String relay(NodeId from, NodeId to) {
    SwarmView now = view.get();
    List<String> ends = addresses(Stream.of(to, from).flatMap(id -> now.node(id).stream()));
    List<String> all = ends.isEmpty() ? addresses(now.nodes().values().stream()) : ends;
    return all.isEmpty() ? "" : all.get(ThreadLocalRandom.current().nextInt(all.size()));
  }

  private static List<String> addresses(Stream<Versioned<Node>> nodes) {
    return nodes
        .map(Versioned::value)
        .filter(node -> node.isReady() && !node.isOutOfReach())
        .map(Node::managerStatus)
        .filter(Objects::nonNull)
        .map(status -> status.address())
        .toList();
  }

  private static String key() {
    return Base64.getEncoder().encodeToString(random(KEY));
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new SecureRandom().nextBytes(bytes);
    return bytes;
  }

  /** What is known of one of the nodes. It is read only between two questions. */
  private final class End {
    private final NodeId node;
    private final AgentQuestion.Transfer order;
    private Transferred state = new Transferred(0, 0, 0, false, "", false);
    private int silent;

    End(NodeId node, AgentQuestion.Transfer order) {
      this.node = node;
      this.order = order;
    }

    CompletableFuture<Void> ask() {
      return state.ended()
          ? CompletableFuture.allOf()
          : agents.ask(node, order, ANSWER).thenAccept(this::heard).toCompletableFuture();
    }

    private void heard(Optional<AgentAnswer> answer) {
      if (answer.orElse(null) instanceof Transferred now) {
        state = now;
        silent = 0;
        return;
      }
      silent++;
      if (silent >= SILENT) {
        String why =
            answer.orElse(null) instanceof AgentAnswer.Unable(String reason)
                ? reason
                : "it does not answer";
        state = new Transferred(state.done(), state.total(), state.sent(), true, why, true);
      }
    }

    void cancel() {
      var _ = agents.ask(node, new AgentQuestion.CancelTransfer(order.ticket().id()), ANSWER);
    }

    boolean hasFailed() {
      return !state.error().isEmpty();
    }

    boolean isAtFault() {
      return hasFailed() && !state.passing();
    }

    String words() {
      String name =
          view.get()
              .node(node)
              .map(entry -> entry.value().description())
              .map(description -> description.hostname())
              .orElse(node.value());
      return name + ": " + state.error();
    }
  }
}
