package io.skep.simulation;

import io.skep.leader.nodework.NodeWork;
import io.skep.leader.nodework.NodeWorkDriver;
import io.skep.leader.nodework.Transfers.Outcome;
import io.skep.leader.term.Term;
import io.skep.model.NodeId;
import io.skep.protocol.AgentAnswer;
import io.skep.protocol.AgentAnswer.Transferred;
import io.skep.protocol.AgentQuestion;
import io.skep.protocol.AgentQuestions;
import io.skep.protocol.Cargo;
import io.skep.protocol.TransferProgress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the leader's real work on nodes, and plays the agents that it asks. Questions and answers
 * are late or lost, and what a leader has asked for may still happen after it is deposed.
 */
final class SimulatedNodeWork implements AgentQuestions {
  /** How long an agent holds a question about a transfer that has not ended. */
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);

  static final Outcome BROKEN = new Outcome(0, "the connection broke", null);

  private static final Transferred UNDER_WAY = new Transferred(0, 0, 0, false, "", false);

  /** What the engines and disks of a story do. */
  interface Engines {
    AgentAnswer answer(SimulatedNode node, AgentQuestion question);

    /** Carries the cargo at one moment, and returns how that has ended. */
    default Outcome carry(SimulatedNode from, SimulatedNode to, Cargo cargo) {
      throw new IllegalArgumentException(cargo.toString());
    }

    /** Returns how long the next transfer takes. */
    default Duration transferTime() {
      return Duration.ZERO;
    }
  }

  private static final class Transfer {
    final CompletableFuture<Outcome> end = new CompletableFuture<>();
    @Nullable SimulatedNode from;
    @Nullable SimulatedNode to;
  }

  private final SimulatedSwarm swarm;
  private final Engines engines;
  private final Map<String, Transfer> transfers = new HashMap<>();

  private SimulatedNodeWork(SimulatedSwarm swarm, Engines engines) {
    this.swarm = swarm;
    this.engines = engines;
  }

  /** Has each leader do this work, which is made anew for each term. */
  static void equip(
      SimulatedSwarm swarm, Engines engines, Function<Term, List<NodeWork<?>>> works) {
    SimulatedNodeWork agents = new SimulatedNodeWork(swarm, engines);
    swarm.equipLeaders(
        leader -> {
          var context =
              new NodeWorkDriver.Context(
                  leader.term(),
                  agents,
                  new TransferProgress(),
                  new SimulatedWorkers(swarm.time()));
          works
              .apply(leader.term())
              .forEach(work -> leader.atDeath(NodeWorkDriver.run(work, context)));
        });
  }

  /** The other end of a node that has failed sees only a broken link. */
  private static Transferred seenBy(SimulatedNode node, Outcome outcome) {
    boolean isOwn = node.id().equals(outcome.failedOn());
    String error = isOwn || outcome.succeeded() ? outcome.error() : BROKEN.error();
    return new Transferred(0, 0, outcome.sent(), true, error, !isOwn);
  }

  @Override
  public CompletionStage<Optional<AgentAnswer>> ask(
      NodeId id, AgentQuestion question, Duration limit) {
    CompletableFuture<Optional<AgentAnswer>> reply = new CompletableFuture<>();
    swarm.time().after(limit, () -> reply.complete(Optional.empty()));
    later(
        () -> {
          var _ =
              deliver(id, question)
                  .thenAccept(answer -> later(() -> reply.complete(Optional.of(answer))));
        });
    return reply;
  }

  private void later(Runnable message) {
    if (!swarm.chance().in(swarm.weather().loss)) {
      swarm.time().after(swarm.chance().millis(swarm.weather().slowest), message);
    }
  }

  private CompletableFuture<? extends AgentAnswer> deliver(NodeId id, AgentQuestion question) {
    SimulatedNode node =
        swarm.nodes().stream()
            .filter(it -> it.id().equals(id) && it.isReachable())
            .findFirst()
            .orElse(null);
    if (node == null) {
      return CompletableFuture.completedFuture(AgentAnswer.Unable.NOT_CONNECTED);
    }
    return switch (question) {
      case AgentQuestion.Transfer order -> takePart(node, order);
      case AgentQuestion.CancelTransfer(String ticket) -> {
        transfer(ticket).end.complete(BROKEN);
        yield CompletableFuture.completedFuture(new AgentAnswer.Done());
      }
      default -> CompletableFuture.completedFuture(engines.answer(node, question));
    };
  }

  private Transfer transfer(String ticket) {
    return transfers.computeIfAbsent(ticket, _ -> new Transfer());
  }

  private CompletableFuture<Transferred> takePart(
      SimulatedNode node, AgentQuestion.Transfer order) {
    Transfer transfer = transfer(order.ticket().id());
    boolean hadBegun = transfer.from != null && transfer.to != null;
    if (order.sends()) {
      transfer.from = node;
    } else {
      transfer.to = node;
    }
    if (!hadBegun && transfer.from != null && transfer.to != null) {
      swarm.time().after(engines.transferTime(), () -> finish(transfer, order.cargo()));
    }
    CompletableFuture<Transferred> answer =
        transfer.end.thenApply(outcome -> seenBy(node, outcome));
    swarm.time().after(PROGRESS_INTERVAL, () -> answer.complete(UNDER_WAY));
    return answer;
  }

  private void finish(Transfer transfer, Cargo cargo) {
    if (!transfer.end.isDone()) {
      transfer.end.complete(
          transfer.from.isReachable() && transfer.to.isReachable()
              ? engines.carry(transfer.from, transfer.to, cargo)
              : BROKEN);
    }
  }
}
