package io.skep.simulation;

import io.skep.entity.CommandResult;
import io.skep.entity.network.NetworkCommand.CreateNetwork;
import io.skep.entity.network.NetworkCommand.RemoveNetwork;
import io.skep.entity.node.Node;
import io.skep.entity.node.NodeCommand.JoinNode;
import io.skep.entity.node.NodeCommand.UpdateNode;
import io.skep.entity.payload.PayloadCommand.CreatePayload;
import io.skep.entity.payload.PayloadCommand.RemovePayload;
import io.skep.entity.service.Service;
import io.skep.entity.service.ServiceCommand;
import io.skep.model.Cause;
import io.skep.model.ConfigId;
import io.skep.model.IdSource;
import io.skep.model.Meta;
import io.skep.model.NetworkId;
import io.skep.model.NodeId;
import io.skep.model.Principal;
import io.skep.model.SealedBytes;
import io.skep.model.SecretId;
import io.skep.model.ServiceId;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.UpdateStatus;
import io.skep.model.spec.node.NodeSpec;
import io.skep.state.LiveView;
import io.skep.state.Versioned;
import io.skep.whatif.Timeline;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Many concurrent users who compete for the same few names, ports, networks, secrets and configs.
 * Each reads the view, waits for a moment, and then sends a command that may be outdated.
 */
final class Crowd {
  private static final int USERS = 80;
  private static final int MANAGERS = 5;
  private static final Duration DAY = Duration.ofSeconds(1);
  private static final Duration QUIET = Duration.ofMinutes(1);

  private final Timeline time = new Timeline(VirtualClock.START);
  private final LiveView live = new LiveView();
  private final Set<NodeId> answering = new HashSet<>();
  private final Chance chance;
  private final IdSource ids;
  private final CrowdedCommands commands;
  private final CrowdedSpecs specs;
  private final Trace trace;
  private int asked;
  private int answered;

  Crowd(RandomGenerator random, int kept) {
    this.chance = new Chance(random);
    this.ids = new IdSource(random);
    this.commands = new CrowdedCommands(live, time, chance, answering);
    this.specs = new CrowdedSpecs(chance);
    this.trace = new Trace(time, kept);
  }

  String lastSteps() {
    return trace.toString();
  }

  /** Runs the simulation; throws {@link LawBroken}. */
  void run() {
    found();
    live.addListener(
        (view, events) -> {
          events.forEach(trace::event);
          SharedLaws.check(view, answering);
        });
    for (int user = 0; user < USERS; user++) {
      time.after(within(DAY), this::lookAndAsk);
    }
    if (chance.half()) {
      time.after(within(DAY), commands::elect);
    }
    if (chance.half()) {
      time.after(within(DAY), () -> commands.fail(chance.millis(100)));
    }
    pass(QUIET);
    Laws.hold("every command has an answer", asked == answered, asked, answered);
    leaveAll();
    serveAlone();
  }

  private Duration within(Duration span) {
    return chance.millis((int) span.toMillis());
  }

  private void pass(Duration span) {
    time.runUntil(time.instant().plus(span));
  }

  private Meta user() {
    return new Meta(time.instant(), Principal.user("root", 0), Cause.command(ids.next(), "a test"));
  }

  private void found() {
    int up = 1 + MANAGERS / 2 + chance.below(1 + MANAGERS / 2);
    for (int i = 0; i < MANAGERS; i++) {
      NodeId id = new NodeId(ids.next());
      if (i < up) {
        answering.add(id);
      }
      NodeSpec spec = new NodeSpec(null, Map.of(), "manager", "active");
      commands.node(id, new JoinNode(spec, null, Specs.status(true), null), user());
    }
    for (NetworkSpec spec : NetworkSpec.initial()) {
      commands.network(new NetworkId(ids.next()), new CreateNetwork(spec), user());
    }
    pass(DAY);
  }

  private void lookAndAsk() {
    Supplier<CompletionStage<CommandResult>> command = think();
    asked++;
    time.after(
        chance.millis(10),
        () -> command.get().whenComplete((commandResult, failure) -> answered++));
  }

  private Supplier<CompletionStage<CommandResult>> think() {
    return switch (chance.below(10)) {
      case 0, 1, 2 -> create();
      case 3, 4, 5 -> changeService();
      case 6 -> make();
      case 7, 8 -> remove();
      default -> demote();
    };
  }

  private Supplier<CompletionStage<CommandResult>> create() {
    ServiceId id = new ServiceId(ids.next());
    var command = new ServiceCommand.CreateService(specs.service(live.current()));
    return () -> commands.service(id, command, user());
  }

  private Supplier<CompletionStage<CommandResult>> changeService() {
    Optional<ServiceId> any = any(live.current().services());
    if (any.isEmpty()) {
      return create();
    }
    Service now = live.current().service(any.get()).orElseThrow().value();
    UpdateStatus back = new UpdateStatus("rollback_started", null, null, "rollback");
    ServiceCommand command =
        switch (chance.below(5)) {
          case 0 -> new ServiceCommand.RollBackService(now.revision(), back);
          case 1 -> new ServiceCommand.RollBackFailedUpdate(now.revision(), back);
          case 2 -> new ServiceCommand.RemoveService();
          default ->
              new ServiceCommand.UpdateService(
                  specs.service(live.current(), now.name()), now.revision());
        };
    return () -> commands.service(any.get(), command, user());
  }

  private <K extends Comparable<K>> Optional<K> any(Map<K, ?> all) {
    List<K> keys = all.keySet().stream().sorted().toList();
    return keys.isEmpty() ? Optional.empty() : Optional.of(chance.oneOf(keys));
  }

  private Supplier<CompletionStage<CommandResult>> make() {
    String id = ids.next();
    PayloadSpec spec = new PayloadSpec(chance.any("key", "door"), Map.of(), null, null);
    CreatePayload payload = new CreatePayload(spec, new SealedBytes(new byte[] {1}));
    return switch (chance.below(4)) {
      case 0 -> () -> commands.secret(new SecretId(id), payload, user());
      case 1 -> () -> commands.config(new ConfigId(id), payload, user());
      default -> {
        CreateNetwork network = new CreateNetwork(specs.network());
        yield () -> commands.network(new NetworkId(id), network, user());
      }
    };
  }

  private Supplier<CompletionStage<CommandResult>> remove() {
    var shared = live.current().shared();
    return switch (chance.below(3)) {
      case 0 ->
          any(shared.secrets())
              .<Supplier<CompletionStage<CommandResult>>>map(
                  id -> () -> commands.secret(id, new RemovePayload(), user()))
              .orElseGet(this::make);
      case 1 ->
          any(shared.configs())
              .<Supplier<CompletionStage<CommandResult>>>map(
                  id -> () -> commands.config(id, new RemovePayload(), user()))
              .orElseGet(this::make);
      default ->
          any(shared.networks())
              .<Supplier<CompletionStage<CommandResult>>>map(
                  id -> () -> commands.network(id, new RemoveNetwork(), user()))
              .orElseGet(this::make);
    };
  }

  private Supplier<CompletionStage<CommandResult>> demote() {
    List<NodeId> managers =
        live.current().nodes().entrySet().stream()
            .filter(each -> "manager".equals(each.getValue().value().spec().role()))
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    NodeId id = chance.oneOf(managers);
    Node node = live.current().node(id).map(Versioned::value).orElseThrow();
    NodeSpec worker = new NodeSpec(null, Map.of(), "worker", "active");
    return () -> commands.node(id, new UpdateNode(worker, node.revision()), user());
  }

  private void leaveAll() {
    for (ServiceId id : live.current().services().keySet()) {
      commands.service(id, new ServiceCommand.RemoveService(), user());
    }
    pass(DAY);
  }

  /** With a single user there are no conflicts, so a request for all resources must succeed. */
  private void serveAlone() {
    if (live.current().shared().ingress().isEmpty()) {
      commands.network(
          new NetworkId(ids.next()), new CreateNetwork(NetworkSpec.initial().getFirst()), user());
      pass(DAY);
    }
    var answer =
        commands
            .service(
                new ServiceId(ids.next()),
                new ServiceCommand.CreateService(specs.greedy(live.current())),
                user())
            .toCompletableFuture();
    pass(DAY);
    Laws.hold(
        "who is alone gets what is free",
        answer.isDone() && answer.join().equals(new CommandResult.Done(true)),
        answer);
  }
}
