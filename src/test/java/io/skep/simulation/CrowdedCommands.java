package io.skep.simulation;

import io.skep.command.AdmissionControl;
import io.skep.command.CommandContext;
import io.skep.command.admission.AdmissionRule;
import io.skep.command.admission.Quorum;
import io.skep.entity.CommandResult;
import io.skep.model.NodeId;
import io.skep.model.limit.Limits;
import io.skep.state.LiveView;
import io.skep.whatif.Timeline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The entities of a leader whose writes take time, so that commands run concurrently. The leader
 * may change, and the journal may refuse writes for a while. A write that had begun may then be
 * stored later, although its client was told that it failed.
 */
final class CrowdedCommands extends InMemoryCommands {
  private static final int LONGEST = 1000;

  private final LiveView view;
  private final Timeline time;
  private final Chance chance;
  private final Set<NodeId> answering;
  private final List<Supplier<CompletionStage<CommandResult>>> held = new ArrayList<>();
  private AdmissionControl joint;
  private long term;
  private boolean outage;

  CrowdedCommands(LiveView view, Timeline time, Chance chance, Set<NodeId> answering) {
    super(view);
    this.view = view;
    this.time = time;
    this.chance = chance;
    this.answering = answering;
    this.joint = decisions();
  }

  private AdmissionControl decisions() {
    return new AdmissionControl(
        new CommandContext(
            view,
            this::size,
            () -> Optional.of("no space").filter(why -> outage),
            Limits.DEFAULT,
            UnaryOperator.identity()),
        LONGEST,
        begin -> time.after(chance.millis(1), begin));
  }

  @Override
  Quorum quorum() {
    return managers -> {
      List<NodeId> chosen = view.current().nodes().keySet().stream().filter(managers).toList();
      return chosen.stream().filter(answering::contains).count() > chosen.size() / 2;
    };
  }

  /** Elects another leader. Writes that the previous one had not finished are lost. */
  void elect() {
    if (!outage) {
      term++;
      joint = decisions();
    }
  }

  /** Makes the journal refuse writes for this time, except for one that had begun. */
  void fail(Duration length) {
    outage = true;
    time.after(
        length,
        () -> {
          for (var write : held) {
            var _ = write.get();
          }
          held.clear();
          outage = false;
        });
  }

  @Override
  CompletionStage<CommandResult> judged(
      AdmissionRule rule, Supplier<CompletionStage<CommandResult>> entity) {
    long mine = term;
    return joint.decide(rule, () -> write(mine, entity));
  }

  private CompletionStage<CommandResult> write(
      long mine, Supplier<CompletionStage<CommandResult>> entity) {
    CompletableFuture<CommandResult> answer = new CompletableFuture<>();
    time.after(
        chance.millis(20),
        () -> {
          if (mine != term) {
            answer.complete(new CommandResult.Unavailable("this manager has ceased to lead"));
          } else if (outage) {
            if (held.isEmpty()) {
              held.add(entity);
            }
            answer.complete(new CommandResult.Unavailable("no space"));
          } else {
            CommandResult commandResult = entity.get().toCompletableFuture().join();
            time.after(chance.millis(5), () -> answer.complete(commandResult));
          }
        });
    return answer;
  }
}
