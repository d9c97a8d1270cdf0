package io.skep.leader.nodework;

import io.skep.entity.node.Node;
import io.skep.model.NodeId;
import io.skep.protocol.AgentAnswer.Transferred;
import io.skep.protocol.AgentQuestion;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes one node send an image or volumes to another, relayed by a manager, and polls both nodes
 * for progress. Needs storage format 4 or later. Thread-safe.
 */
public record Transfers(NodeJob job, NodeQuestions nodes) {
  private static final Duration ANSWER = Duration.ofSeconds(10);

  /** After a connection error, the other end gets this many polls to report the real cause. */
  private static final int EXPLAINING = 4;

  private static final int KEY = 32;

  @FunctionalInterface
  public interface Watcher {
    /** Receives the progress in bytes about twice a second; returns false to cancel. */
    boolean goesOn(long done, long total);
  }

  /**
   * The result of a transfer.
   *
   * @param sent how many bytes the sender has written
   * @param error empty on success
   * @param failedOn the node that failed to read or write the data; null if the connection failed
   *     or a node was silent or busy, so that a retry may succeed
   */
  public record Outcome(long sent, String error, @Nullable NodeId failedOn) {
    public boolean succeeded() {
      return error.isEmpty();
    }
  }

  /** Blocks until the transfer has ended or the listener cancels it. */
  public Outcome run(NodeId from, NodeId to, Cargo cargo, Watcher watcher) {
    String id = HexFormat.of().formatHex(random(16));
    String key = key();
    String relay = relay(from, to);
    Function<NodeId, Ticket> ticket =
        node ->
            new Ticket(
                id,
                addresses(job.view().node(node).stream()).contains(relay) ? Ticket.OWN : relay,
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
      var _ = job.join(CompletableFuture.allOf(sender.ask(), receiver.ask()));
      Transferred further = sender.state.total() > 0 ? sender.state : receiver.state;
      unwanted = watcher.goesOn(further.done(), further.total()) ? "" : NodeQuestions.CALLED_OFF;
      if (sender.isSilent() || receiver.isSilent()) {
        job.sleep(NodeQuestions.RETRY_INTERVAL);
      }
    }
    if (unwanted.isEmpty()) {
      both.stream()
          .filter(End::isSilent)
          .forEach(End::giveUp); // A silent end is the likely cause of the other end's error.
    }
    boolean ended = both.stream().allMatch(end -> end.state.ended());
    both.stream().filter(end -> !end.state.ended() || end.isSilent()).forEach(End::cancel);
    long sent = sender.state.sent();
    return both.stream()
        .filter(End::hasFailed)
        .min(Comparator.comparingInt(end -> end.isAtFault() ? 0 : end.isSilent() ? 1 : 2))
        .map(end -> new Outcome(sent, end.words(), end.isAtFault() ? end.node : null))
        .orElse(new Outcome(sent, ended ? "" : unwanted, null));
  }

  /** Picks the relay: an endpoint that is a manager saves a hop; else any reachable manager. */
  private String relay(NodeId from, NodeId to) {
    SwarmView now = job.view();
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

  /** The state of the sender or the receiver. Read only while no request is in flight. */
  private final class End {

    private final NodeId node;
    private final AgentQuestion.Transfer order;
    private Transferred state = new Transferred(0, 0, 0, false, "", false);

    /** Why the last request got no answer; empty if it was answered. */
    private String silence = "";

    End(NodeId node, AgentQuestion.Transfer order) {
      this.node = node;
      this.order = order;
    }

    CompletableFuture<Void> ask() {
      return state.ended()
          ? CompletableFuture.allOf()
          : nodes.send(node, order, ANSWER).thenAccept(this::heard);
    }

    private void heard(NodeQuestions.Reply<Transferred> reply) {
      silence = reply.error();
      if (reply.answer() != null) {
        state = reply.answer();
      } else if (!reply.isWorthRetrying()) {
        giveUp();
      }
    }

    void giveUp() {
      state = new Transferred(state.done(), state.total(), state.sent(), true, silence, true);
    }

    boolean isSilent() {
      return !silence.isEmpty();
    }

    void cancel() {
      var _ = nodes.send(node, new AgentQuestion.CancelTransfer(order.ticket().id()), ANSWER);
    }

    boolean hasFailed() {
      return !state.error().isEmpty();
    }

    boolean isAtFault() {
      return hasFailed() && !state.passing();
    }

    String words() {
      String name =
          job.view()
              .node(node)
              .map(entry -> entry.value().description())
              .map(description -> description.hostname())
              .orElse(node.value());
      return name + ": " + state.error();
    }
  }
}
