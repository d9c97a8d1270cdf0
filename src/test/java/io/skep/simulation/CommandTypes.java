package io.skep.simulation;

import io.skep.command.Commands;
import io.skep.entity.CommandResult;
import io.skep.entity.cluster.ClusterCommand;
import io.skep.entity.network.NetworkCommand;
import io.skep.entity.node.NodeCommand;
import io.skep.entity.refusal.CommandRefused;
import io.skep.entity.retention.HistoryArchived;
import io.skep.entity.retention.HistoryRemoved;
import io.skep.entity.retention.StateRecorded;
import io.skep.entity.service.ServiceCommand;
import io.skep.entity.subscription.SubscriptionCommand;
import io.skep.entity.task.TaskCommand;
import io.skep.model.Meta;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The types of all commands that an entity takes, and which of them come from users. */
final class CommandTypes {
  /** Commands that no user gives, by who gives them. */
  static final Map<String, Set<Class<?>>> NOT_A_USERS =
      Map.of(
          "the orchestrator and the scheduler",
          Set.of(
              ServiceCommand.RollBackFailedUpdate.class,
              ServiceCommand.SetUpdateStatus.class,
              TaskCommand.CreateTask.class,
              TaskCommand.AssignTask.class,
              TaskCommand.SetTaskStatus.class,
              TaskCommand.SetDesiredState.class,
              TaskCommand.RemoveTask.class,
              ClusterCommand.FinishRootRotation.class),
          "the orchestrator, and the users of a CanaryStory",
          Set.of(ServiceCommand.PromoteCanaries.class),
          "the agents",
          Set.of(
              TaskCommand.ReportTaskStatus.class,
              TaskCommand.ReportTaskStatuses.class,
              NodeCommand.DescribeNode.class,
              NodeCommand.SetNodeAddress.class,
              NodeCommand.ReportNetworkRepairs.class,
              NodeCommand.SetNodeConditions.class,
              NetworkCommand.ObserveContainer.class),
          "the leader's other duties",
          Set.of(
              NodeCommand.SetNodeStatus.class,
              NodeCommand.SetManagerStatus.class,
              SubscriptionCommand.MarkUndelivered.class,
              SubscriptionCommand.StopDelivery.class,
              SubscriptionCommand.FinishRedelivery.class,
              HistoryRemoved.class,
              HistoryArchived.class,
              StateRecorded.class),
          "the leader, while it carries out another command",
          Set.of(
              ServiceCommand.WithAddresses.class,
              ServiceCommand.InOldFormat.class,
              CommandRefused.class));

  private CommandTypes() {}

  /** Returns all types: each method of {@link Commands} takes one before its {@link Meta}. */
  static Set<Class<?>> all() {
    return Stream.of(Commands.class.getMethods())
        .map(method -> List.of(method.getParameterTypes()))
        .filter(types -> types.contains(Meta.class))
        .flatMap(types -> records(types.get(types.indexOf(Meta.class) - 1)))
        .collect(Collectors.toSet());
  }

  private static Stream<Class<?>> records(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(CommandTypes::records)
        : Stream.of(type);
  }

  /** Returns commands that report the type of each one that an entity has accepted. */
  static Commands noting(Commands target, Consumer<Class<?>> accepted) {
    return (Commands)
        Proxy.newProxyInstance(
            Commands.class.getClassLoader(),
            new Class<?>[] {Commands.class},
            (proxy, method, arguments) -> {
              try {
                Object answer = method.invoke(target, arguments);
                if (answer instanceof CompletionStage<?> stage
                    && stage.toCompletableFuture().join() instanceof CommandResult.Done) {
                  accepted.accept(arguments[arguments.length - 2].getClass());
                }
                return answer;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
