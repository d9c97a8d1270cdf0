package io.skep.command;

import io.skep.command.admission.AdmissionRule;
import io.skep.entity.CommandResult;
import io.skep.state.SwarmView;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Serializes commands whose outcome depends on other objects of the swarm, such as on a name or a
 * port being free. One instance per leader and Raft term; thread-safe.
 *
 * <p>An entity sees only its own state, and the view (the state of the whole swarm) is updated
 * after the decision: if two creations checked the view at the same time, both would get the same
 * port. So a command is checked only when no command that could change the result is in progress,
 * against a view that holds all earlier commands. Conflicting commands wait until the view holds
 * the outcome.
 */
public final class AdmissionControl {
  private final CommandContext commandContext;
  private final CommandLocks commandLocks;

  /** Set once a write has had an unknown outcome, so that the current view may be behind. */
  private volatile boolean hadUnknownOutcome;

  /** {@code maxWaiting} commands may wait for each lock; the executor then runs them. */
  public AdmissionControl(CommandContext commandContext, int maxWaiting, Executor executor) {
    this.commandContext = commandContext;
    this.commandLocks = new CommandLocks(maxWaiting, executor);
  }

  /** Calls {@code send} if the rule allows; its stage must end once the view has the outcome. */
  public CompletableFuture<CommandResult> decide(
      AdmissionRule rule, Supplier<? extends CompletionStage<CommandResult>> send) {
    if (!rule.locks().isEmpty()) {
      return commandLocks.runLocked(rule.locks(), () -> checkAndSend(rule, send));
    }
    return refusal(rule, commandContext.view().current())
        .map(CompletableFuture::completedFuture)
        .orElseGet(() -> send.get().toCompletableFuture());
  }

  private CompletionStage<CommandResult> checkAndSend(
      AdmissionRule rule, Supplier<? extends CompletionStage<CommandResult>> send) {
    return check(rule)
        .thenCompose(
            refusal ->
                refusal
                    .<CompletionStage<CommandResult>>map(CompletableFuture::completedFuture)
                    .orElseGet(send))
        .whenComplete(
            (commandResult, failure) -> {
              if (commandResult == null || commandResult instanceof CommandResult.Unavailable) {
                hadUnknownOutcome = true;
              }
            });
  }

  /**
   * Checks the rule against a view that holds all earlier commands, usually the current one. After
   * a write with an unknown outcome the current view is not enough: the journal may still commit
   * that write, though only before it accepts new ones. So commands fail as unavailable until the
   * journal accepts writes again, and are then checked against a view that holds everything
   * committed.
   */
  private CompletionStage<Optional<CommandResult>> check(AdmissionRule rule) {
    if (!hadUnknownOutcome) {
      return CompletableFuture.completedFuture(refusal(rule, commandContext.view().current()));
    }
    Optional<String> journalProblem = commandContext.journalProblem().get();
    return journalProblem.isPresent()
        ? CompletableFuture.completedFuture(journalProblem.map(CommandResult.Unavailable::new))
        : commandContext
            .view()
            .whenReached(commandContext.commitIndex().getAsLong())
            .thenApply(latest -> refusal(rule, latest));
  }

  private static Optional<CommandResult> refusal(AdmissionRule rule, SwarmView view) {
    return rule.check(view).map(CommandResult.Refused::new);
  }
}
