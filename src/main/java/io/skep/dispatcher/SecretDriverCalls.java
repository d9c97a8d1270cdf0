package io.skep.dispatcher;

import io.skep.dispatcher.SecretRequests.DriverSecret;
import io.skep.entity.task.Task;
import io.skep.protocol.AssignedTask;
import io.skep.protocol.DriverSupply;
import io.skep.protocol.Payload;
import io.skep.protocol.TaskDependencies;
import io.skep.protocol.secret.SecretAnswer;
import io.skep.protocol.secret.SecretDrivers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The concurrent calls to secret driver plugins for one task, one call per secret. */
final class SecretDriverCalls {
  private record Call(DriverSecret secret, CompletableFuture<SecretAnswer> answer) {
    /** Returns the result. Hides an exception's message, which might quote the secret. */
    SecretAnswer result() {
      return answer.isCompletedExceptionally()
          ? new SecretAnswer.Failure("could not be called")
          : answer.join();
    }
  }

  private final List<Call> calls;

  /** Starts the calls; {@code onDone} runs on any thread when all have completed. */
  SecretDriverCalls(
      SecretDrivers drivers,
      List<DriverSecret> secrets,
      AssignedTask task,
      Task storedTask,
      Runnable onDone) {
    calls =
        secrets.stream()
            .map(
                each ->
                    new Call(
                        each,
                        drivers.getSecret(
                            each.driver(), SecretRequests.of(each, task, storedTask))))
            .toList();
    var _ =
        CompletableFuture.allOf(
                calls.stream().map(Call::answer).toArray(CompletableFuture<?>[]::new))
            .whenComplete((_, _) -> onDone.run());
  }

  boolean isDone() {
    return calls.stream().allMatch(call -> call.answer().isDone());
  }

  boolean hasFailed() {
    return isDone()
        && calls.stream().anyMatch(call -> call.result() instanceof SecretAnswer.Failure);
  }

  void cancel() {
    calls.forEach(call -> call.answer().cancel(true));
  }

  /** Adds the secrets. Until all have arrived, the task gets no payloads (secrets, configs). */
  TaskDependencies addTo(TaskDependencies dependencies) {
    if (!isDone()) {
      return dependencies.withPayloads(List.of(), DriverSupply.PENDING);
    }
    List<Payload> payloads = new ArrayList<>(dependencies.payloads());
    for (Call call : calls) {
      DriverSecret secret = call.secret();
      switch (call.result()) {
        case SecretAnswer.Value(String base64) ->
            payloads.add(new Payload(secret.persistenceId(), base64, secret.templating()));
        case SecretAnswer.Failure(String message) -> {
          return dependencies.withPayloads(
              List.of(), new DriverSupply(List.of(), secret.failure(message)));
        }
      }
    }
    List<String> suppliedIds = calls.stream().map(call -> call.secret().persistenceId()).toList();
    return dependencies.withPayloads(payloads, new DriverSupply(suppliedIds, null));
  }
}
