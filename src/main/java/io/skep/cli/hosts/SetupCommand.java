package io.skep.cli.hosts;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.skep.cli.client.ApiClientOptions;
import io.skep.cli.client.CommandFailed;
import io.skep.cli.client.DockerConfig;
import io.skep.cli.client.ProjectContext;
import io.skep.cli.client.ResumeHint;
import io.skep.cli.client.SwarmContext;
import io.skep.cli.consent.Consent;
import io.skep.cli.consent.Consent.WhenScripted;
import io.skep.cli.tunnel.SshAddress;
import io.skep.membership.hosts.IpAddress;
import io.skep.membership.hosts.SetupPlan;
import io.skep.model.display.PlainText;
import io.skep.model.json.PlainJson;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code skep setup}: installs Docker and Skep on hosts over SSH, and joins them in a swarm. */
@Command(
    name = "setup",
    description = {
      "Make a swarm of Debian hosts over SSH, or add hosts to one, and create its Docker context.",
      "It checks the hosts and shows a plan first. After an interruption, run it again.",
      "--context names the context (default: the only one that this command has made, else prod)."
    })
public final class SetupCommand implements Callable<Integer> {
  private static final String DEFAULT_CONTEXT = "prod";

  @Mixin private final ApiClientOptions options = new ApiClientOptions();
  @Mixin private final Consent consent = new Consent();
  @Mixin private final PackageOptions packages = new PackageOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "USER@HOST",
      description = "a login of root or of a user with sudo, with :PORT if that is not 22")
  List<String> logins = new ArrayList<>();

  @Option(
      names = "--email",
      paramLabel = "ADDRESS",
      description = "install the proxy for HTTPS, with this address for Let's Encrypt")
  @Nullable String email;

  @Option(
      names = "--managers",
      paramLabel = "N",
      description =
          "how many managers the swarm should have (default: 3 if it has three hosts, else 1)")
  @Nullable Integer managers;

  @Option(
      names = "--subnet",
      paramLabel = "CIDR",
      description =
          "the network in which the hosts reach each other (default: a private one if they share one)")
  String subnet = "";

  @Option(
      names = "--remove",
      paramLabel = "NODE",
      description = "remove this node, which is lost for good, and fill its place as a manager")
  List<String> nodesToRemove = new ArrayList<>();

  @Override
  public Integer call() {
    List<SshAddress> addresses = parseLogins();
    packages.load();
    DockerConfig config = DockerConfig.of(System.getenv());
    try (ProxyStack proxy = email == null ? null : new ProxyStack(email)) { // the HTTPS proxy
      Optional<SwarmContext> existing = ContextChoice.existing(options, config, addresses);
      if (addresses.isEmpty() && existing.isEmpty()) {
        if (proxy == null || !nodesToRemove.isEmpty()) {
          throw new CommandFailed(
              "no host is named (expected: USER@HOST..., or --email for the proxy alone)");
        }
        return proxy.deploy(spec.commandLine().getOut(), optionsForDeploy());
      }
      String context =
          existing
              .map(SwarmContext::name)
              .or(() -> ContextChoice.requestedName(options))
              .orElse(DEFAULT_CONTEXT);
      requireUsableContext(config, context, existing.isPresent(), addresses);
      try (HostInventory inventory = new HostInventory(context, existing.orElse(null))) {
        inventory.collect(addresses);
        return setUp(inventory, context, proxy);
      }
    }
  }

  private List<SshAddress> parseLogins() {
    if (logins.size() > SetupPlan.MAX_HOSTS) {
      throw new CommandFailed(
          "hosts: %d (expected: <= %d at once)".formatted(logins.size(), SetupPlan.MAX_HOSTS));
    }
    if (managers != null
        && (managers < 1 || managers > SetupPlan.MAX_MANAGERS || managers % 2 == 0)) {
      throw new CommandFailed("--managers: " + managers + " (expected: 1, 3, 5 or 7)");
    }
    if (!subnet.isEmpty() && !IpAddress.isSubnet(subnet)) {
      throw new CommandFailed(
          "--subnet: " + PlainText.quoted(subnet) + " (expected: one such as 10.0.0.0/24)");
    }
    if (!logins.isEmpty() && spec.commandLine().getParseResult().hasMatchedOption("--host")) {
      throw new CommandFailed("--host with hosts (expected: --context, to name their swarm)");
    }
    return logins.stream()
        .map(
            login ->
                SshAddress.parseUserAndHost(login)
                    .orElseThrow(
                        () ->
                            new CommandFailed(
                                "host: %s (expected: [USER@]HOST[:PORT])"
                                    .formatted(
                                        PlainText.quoted(
                                            login.replaceFirst(
                                                "^([^/:@\\[]*):.*@", "$1:PASSWORD@"))))))
        .distinct()
        .toList();
  }

  private List<String> optionsForDeploy() {
    List<String> forwarded = new ArrayList<>();
    for (String name : List.of("--host", "--context")) {
      Optional.ofNullable(spec.findOption(name).<String>getValue())
          .ifPresent(value -> forwarded.addAll(List.of(name, value)));
    }
    Stream.of("--yes", "--dry-run", "--json")
        .filter(spec.commandLine().getParseResult()::hasMatchedOption)
        .forEach(forwarded::add);
    return forwarded;
  }

  /** Refuses to overwrite a context not created by setup, unless it points to a named host. */
  private static void requireUsableContext(
      DockerConfig config, String context, boolean isSetupContext, List<SshAddress> addresses) {
    if (!SwarmContext.isValidName(context)) {
      throw new CommandFailed(
          "context: "
              + PlainText.quoted(context)
              + " (expected: two or more letters, digits and _.+-)");
    }
    if (!isSetupContext
        && config.hasContext(context)
        && SshAddress.parse(config.address(context)).filter(addresses::contains).isEmpty()) {
      throw new CommandFailed(
          "the context %s leads to %s (expected: that host among the arguments, or another name by --context)"
              .formatted(context, config.address(context)));
    }
  }

  private int setUp(HostInventory inventory, String context, @Nullable ProxyStack proxy) {
    PrintWriter text = consent.previewWriter();
    JsonNode services =
        inventory.managers().map(it -> it.get("/services")).orElse(MissingNode.getInstance());
    Supplier<SetupPlan.Request> request =
        () ->
            new SetupPlan.Request(
                inventory.facts(),
                Objects.requireNonNullElse(managers, 0),
                subnet,
                nodesToRemove,
                proxy != null || services.findValuesAsText("PublishedPort").contains("443"));
    // Tests at which private addresses the new hosts can be reached from another host.
    inventory.probeAddresses(request.get().addresses(inventory.swarm()));
    SetupPlan plan = SetupPlan.of(request.get(), inventory.swarm());
    List<String> refusals = new ArrayList<>(plan.refusals());
    request.get().newHosts(inventory.swarm()).stream()
        .filter(host -> !host.hasFact("skep") && plan.refusals().isEmpty()) // lacks Skep
        .forEach(host -> packages.whyUnavailable(host).ifPresent(refusals::add));
    ProxyStack.otherProxy(services)
        .filter(_ -> proxy != null)
        .ifPresent(
            name ->
                refusals.add("--email: the service " + name + " has port 443; remove it first"));
    inventory.notes().forEach(text::println);
    if (!refusals.isEmpty()) {
      refusals.subList(0, refusals.size() - 1).forEach(spec.commandLine().getErr()::println);
      throw new CommandFailed(refusals.getLast() + ". Nothing was changed.");
    }
    SetupText planText = new SetupText(plan, inventory.swarm() == null, proxy != null, packages);
    planText.print(text, context);
    ObjectNode json =
        PlainJson.MAPPER.createObjectNode().put("context", context).put("dryRun", consent.dryRun);
    for (SetupPlan.Step step : plan.steps()) {
      json.withArrayProperty("hosts")
          .addObject()
          .put("login", step.host().userAndHost())
          .put("name", step.host().hostname())
          .put("address", step.address())
          .put("steps", planText.describeSteps(step));
    }
    // Without --yes or --dry-run, a script is asked if it has a terminal, and fails if not.
    if (!consent.isConfirmed("Go on?", WhenScripted.ASKS_OR_FAILS)) {
      options.print(spec, json, _ -> {});
      return 0;
    }
    try (ResumeHint _ = new ResumeHint(text)) { // tells how to resume after Ctrl-C
      SetupRun run = new SetupRun(plan, inventory, packages, context, text);
      FailoverClient swarm = run.run();
      run.checkNetwork(swarm);
      if (proxy != null) {
        if (proxy.deploy(text, List.of("--host", swarm.lastResponder().socket(), "--yes")) != 0) {
          throw new CommandFailed("the proxy could not be deployed");
        }
        run.checkNetwork(swarm); // Again: the proxy has added an encrypted network.
      }
    } catch (CommandFailed failure) {
      throw new CommandFailed(
          failure.getMessage() + ". Fix that, and run this command again to go on.");
    }
    options.print(
        spec,
        json,
        out ->
            out.printf(
                "The swarm is ready. Commands reach it with --context %s, or with \"%s: %1$s\" in compose.yaml.%n",
                context, ProjectContext.KEY));
    return 0;
  }
}
