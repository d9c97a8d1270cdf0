package io.skep.dispatcher;

import io.skep.dispatcher.SecretRequests.Wanted;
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
final class DriverCalls {
  private record Call(Wanted secret, CompletableFuture<SecretAnswer> answer) {
    /** Returns the result. Hides an exception's message, which might quote the secret. */
    SecretAnswer answered() {
      return answer.isCompletedExceptionally()
          ? new SecretAnswer.Failure("could not be called")
          : answer.join();
    }
  }

  private final List<Call> calls;

  /** Starts the calls; {@code onDone} runs on any thread when all have completed. */
  DriverCalls(
      SecretDrivers drivers, List<Wanted> secrets, AssignedTask task, Task whole, Runnable done) {
    calls =
        secrets.stream()
            .map(
                each ->
                    new Call(
                        each, drivers.ask(each.driver(), SecretRequests.of(each, task, whole))))
            .toList();
    var _ =
        CompletableFuture.allOf(
                calls.stream().map(Call::answer).toArray(CompletableFuture<?>[]::new))
            .whenComplete((_, _) -> done.run());
  }

  boolean isDone() {
    return calls.stream().allMatch(call -> call.answer().isDone());
  }

  boolean hasFailed() {
    return isDone()
        && calls.stream().anyMatch(call -> call.answered() instanceof SecretAnswer.Failure);
  }

  void cancel() {
    calls.forEach(call -> call.answer().cancel(true));
  }

  /** Adds the secret values. Until all have arrived, the task gets no payloads at all. */
  TaskDependencies addTo(TaskDependencies others) {
    if (!isDone()) {
      return others.supplied(List.of(), DriverSupply.AWAITED);
    }
    List<Payload> payloads = new ArrayList<>(others.payloads());
    for (Call call : calls) {
      Wanted secret = call.secret();
      switch (call.answered()) {
        case SecretAnswer.Value(String base64) ->
            payloads.add(new Payload(secret.object(), base64, secret.templating()));
        case SecretAnswer.Failure(String words) -> {
          return others.supplied(List.of(), new DriverSupply(List.of(), secret.failure(words)));
        }
      }
    }
    List<String> objects = calls.stream().map(call -> call.secret().object()).toList();
    return others.supplied(payloads, new DriverSupply(objects, null));
  }
}
