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
 * Makes one node send an image or volumes (the "cargo") to another, and polls both for progress. A
 * "ticket" gives each node the transfer's ID, its key, and the manager that relays it. Needs
 * storage format 4 (Skep 0.4.0) or later. Thread-safe.
 */
public record Transfers(NodeJob job, NodeClient nodes) {
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);

  /** After a connection error, the other end gets this many polls to report the real cause. */
  private static final int GRACE_POLLS = 4;

  private static final int KEY_BYTES = 32;

  @FunctionalInterface
  public interface ProgressListener {
    /** Receives the progress in bytes about twice a second; returns false to cancel. */
    boolean onProgress(long done, long total);
  }

  /**
   * The bytes sent, and the error (empty on success). {@code failedOn} is the node that could not
   * read or write the data; null if a retry may succeed, as after a lost connection or a silent or
   * busy node.
   */
  public record Outcome(long sent, String error, @Nullable NodeId failedOn) {
    public boolean succeeded() {
      return error.isEmpty();
    }
  }

  /** Blocks until the transfer has ended or the listener cancels it. */
  public Outcome run(NodeId from, NodeId to, Cargo cargo, ProgressListener listener) {
    String id = HexFormat.of().formatHex(random(16));
    String key = randomKey();
    String relay = chooseRelay(from, to);
    Function<NodeId, Ticket> ticket =
        node ->
            new Ticket(
                id,
                managerAddresses(job.view().node(node).stream()).contains(relay)
                    ? Ticket.LOCAL_RELAY
                    : relay,
                key);
    Endpoint sender =
        new Endpoint(from, new AgentQuestion.Transfer(ticket.apply(from), true, cargo));
    Endpoint receiver =
        new Endpoint(to, new AgentQuestion.Transfer(ticket.apply(to), false, cargo));
    List<Endpoint> both = List.of(sender, receiver);
    int gracePolls = GRACE_POLLS;
    String cancelReason = "";
    // Poll until both ends finish, one has a data or disk error, or the grace polls run out.
    while (both.stream().anyMatch(end -> !end.state.ended())
        && both.stream().noneMatch(Endpoint::hasDataError)
        && (both.stream().noneMatch(Endpoint::hasFailed) || gracePolls-- > 0)
        && cancelReason.isEmpty()) {
      var _ = job.join(CompletableFuture.allOf(sender.poll(), receiver.poll()));
      Transferred progress = sender.state.total() > 0 ? sender.state : receiver.state;
      cancelReason =
          listener.onProgress(progress.done(), progress.total()) ? "" : NodeClient.CANCELLED;
      if (sender.missedReply() || receiver.missedReply()) {
        job.sleep(NodeClient.RETRY_INTERVAL);
      }
    }
    if (cancelReason.isEmpty()) {
      both.stream()
          .filter(Endpoint::missedReply)
          .forEach(
              Endpoint::markFailed); // An end without a reply probably caused the other's error.
    }
    boolean ended = both.stream().allMatch(end -> end.state.ended());
    both.stream().filter(end -> !end.state.ended() || end.missedReply()).forEach(Endpoint::cancel);
    long sent = sender.state.sent();
    return both.stream()
        .filter(Endpoint::hasFailed)
        .min(Comparator.comparingInt(end -> end.hasDataError() ? 0 : end.missedReply() ? 1 : 2))
        .map(end -> new Outcome(sent, end.errorMessage(), end.hasDataError() ? end.node : null))
        .orElse(new Outcome(sent, ended ? "" : cancelReason, null));
  }

  /** Picks the relay: an endpoint that is a manager saves a hop; else any reachable manager. */
  private String chooseRelay(NodeId from, NodeId to) {
    SwarmView view = job.view();
    List<String> ends = managerAddresses(Stream.of(to, from).flatMap(id -> view.node(id).stream()));
    List<String> all = ends.isEmpty() ? managerAddresses(view.nodes().values().stream()) : ends;
    return all.isEmpty() ? "" : all.get(ThreadLocalRandom.current().nextInt(all.size()));
  }

  private static List<String> managerAddresses(Stream<Versioned<Node>> nodes) {
    return nodes
        .map(Versioned::value)
        .filter(node -> node.isReady() && !node.isOutOfReach())
        .map(Node::managerStatus)
        .filter(Objects::nonNull)
        .map(status -> status.address())
        .toList();
  }

  private static String randomKey() {
    return Base64.getEncoder().encodeToString(random(KEY_BYTES));
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new SecureRandom().nextBytes(bytes);
    return bytes;
  }

  /** The state of the sender or the receiver. Read only while no request is in flight. */
  private final class Endpoint {

    private final NodeId node;
    private final AgentQuestion.Transfer request;
    private Transferred state = new Transferred(0, 0, 0, false, "", false);

    /** Why the last request got no answer; empty if it was answered. */
    private String requestError = "";

    Endpoint(NodeId node, AgentQuestion.Transfer request) {
      this.node = node;
      this.request = request;
    }

    CompletableFuture<Void> poll() {
      return state.ended()
          ? CompletableFuture.allOf()
          : nodes.send(node, request, REPLY_TIMEOUT).thenAccept(this::onReply);
    }

    private void onReply(NodeClient.Reply<Transferred> reply) {
      requestError = reply.error();
      if (reply.answer() != null) {
        state = reply.answer();
      } else if (!reply.isWorthRetrying()) {
        markFailed();
      }
    }

    void markFailed() {
      state = new Transferred(state.done(), state.total(), state.sent(), true, requestError, true);
    }

    boolean missedReply() {
      return !requestError.isEmpty();
    }

    void cancel() {
      var _ =
          nodes.send(node, new AgentQuestion.CancelTransfer(request.ticket().id()), REPLY_TIMEOUT);
    }

    boolean hasFailed() {
      return !state.error().isEmpty();
    }

    boolean hasDataError() {
      return hasFailed() && !state.passing(); // "passing": transient, not caused by data or disk
    }

    String errorMessage() {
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
