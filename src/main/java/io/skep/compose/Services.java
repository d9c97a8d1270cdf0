package io.skep.compose;

import io.skep.model.spec.ComposeService;
import io.skep.model.spec.EndpointSpec;
import io.skep.model.spec.Global;
import io.skep.model.spec.GlobalJob;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.PortConfig;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ReplicatedJob;
import io.skep.model.spec.ResourceRequirements;
import io.skep.model.spec.ServiceMode;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.UpdateConfig;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.stack.StackService;
import io.skep.model.stack.StackSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Converts the services of a Compose file into service specs. A {@link Value} is a node of that
 * file: its {@code refuse} reports an error with what was expected, and unread keys are reported as
 * unsupported unless they are marked as handled.
 */
final class Services {
  private final Project project;
  private final Networks networks;
  private final Mounts mounts;
  private final HostPinning hostPinning;
  private final Ports ports;
  private final Https https;

  Services(Project project, Networks networks) {
    this.project = project;
    this.networks = networks;
    this.ports = new Ports(project, networks);
    this.mounts = new Mounts(project);
    this.https = new Https(project); // Traefik labels for x-skep-https
    this.hostPinning = new HostPinning(project, networks);
  }

  List<StackService> read() {
    Value services = project.model().get("services");
    if (services.entries().isEmpty()) {
      services.refuse("none", "at least one service, without a profile or in an enabled one");
    }
    Set<String> names = new HashSet<>();
    services.entries().stream()
        .filter(each -> !names.add(project.serviceName(each.key())))
        .forEach(each -> each.refuse("a second name with dots or dashes there", "another name"));
    Dependencies dependencies = new Dependencies(project);
    List<StackService> read =
        services.entries().stream()
            .map(each -> new StackService(spec(each, dependencies), dependencies.of(each), null))
            .toList();
    mounts.ignoreUnusedVolumes(); // no warnings about volumes that no service mounts
    return read;
  }

  private ServiceSpec spec(Value service, Dependencies dependencies) {
    // Compose has already applied these keys, but still prints them.
    service.get("profiles").markHandled();
    service.get("label_file").markHandled();
    if (project.serviceName(service.key()).length()
        < project.withStackPrefix(service.key()).length()) {
      service.report(KnownDifference.LONG_NAME); // the name had to be shortened
    }
    Value deploy = service.get("deploy");
    Map<String, String> labels = project.labels(deploy);
    labels.put(StackSpec.IMAGE_LABEL, image(service));
    if (project.format() == FileFormat.COMPOSE) {
      labels.put(FileFormat.LABEL, FileFormat.COMPOSE.id());
    }
    if (project.usesSkep05Rules()) { // the conversion rules of Skep 0.5.0 and later
      labels.put(ComposeService.RULES_LABEL, Rules.LABEL_VALUE);
      Optional.ofNullable(service.get("container_name").textOrNull())
          .ifPresent(name -> labels.put(ComposeService.CONTAINER_NAME_LABEL, name));
    }
    List<PortConfig> published =
        networks.publishesPorts(service) ? ports.read(service, labels) : List.of();
    ContainerOptionLabels options =
        new ContainerOptionLabels(); // keys that a Swarm spec has no field for
    List<NetworkAttachment> attachments =
        https.read(service, labels, networks.attachments(service, options));
    ResourceRequirements resources = Scheduling.resources(project, service, options);
    TaskSpec task =
        new TaskSpec(
            Containers.read(project, service, mounts.read(service), options),
            null,
            null,
            resources,
            Restarts.read(project, service, dependencies),
            Scheduling.placement(service, hostPinning.constraints(service)),
            Omitted.nullIfEmpty(attachments),
            service.get("logging").ifSet(Services::logDriver),
            0,
            null);
    return new ServiceSpec(
        project.serviceName(service.key()),
        labels,
        task,
        mode(service, dependencies.isAwaitedToComplete(service)),
        deploy.get("update_config").ifSet(Services::updateConfig),
        deploy.get("rollback_config").ifSet(Services::updateConfig),
        null,
        new EndpointSpec(
            deploy.get("endpoint_mode").oneOf("vip", "dnsrr"), Omitted.nullIfEmpty(published)));
  }

  /** Returns the image name. If --build has built the image, x-skep-images names its node. */
  private String image(Value service) {
    Value build = service.get("build");
    build.markHandled();
    if (!build.isSet()) {
      return Containers.imageReference(
          service.get("image").requiredText("an image that the nodes can pull"));
    }
    Value images = project.model().get("x-skep-images");
    images.markHandled();
    if (!images.has("node")) {
      build.report(KnownDifference.BUILD);
    }
    return service.get("image").requiredText("a name for the image of build; --build gives it one");
  }

  private static LogDriver logDriver(Value logging) {
    return new LogDriver(
        logging.get("driver").textOrNull(), Omitted.nullIfEmpty(logging.get("options").mapping()));
  }

  private static ServiceMode mode(Value service, boolean mustComplete) {
    Value modeKey = service.get("deploy").get("mode");
    Value replicas =
        service.get("deploy").get("replicas").or(service.get("scale"), Value::nonNegative);
    String mode =
        Objects.requireNonNullElse(
            modeKey.oneOf("replicated", "global", "replicated-job", "global-job"),
            mustComplete ? "replicated-job" : "replicated");
    if (mustComplete && !mode.endsWith("-job")) {
      modeKey.refuse(
          "replicated-job or global-job, since another service waits for it to complete");
    }
    if (mode.startsWith("global") && replicas.isSet()) {
      replicas.refuse("no number of replicas in the mode " + mode);
    }
    Long count = replicas.ifSet(Value::nonNegative);
    return switch (mode) {
      case "global" -> new ServiceMode(null, new Global(), null, null);
      case "global-job" -> new ServiceMode(null, null, null, new GlobalJob());
      case "replicated-job" -> new ServiceMode(null, null, new ReplicatedJob(count, count), null);
      default -> new ServiceMode(new Replicated(count), null, null, null);
    };
  }

  private static UpdateConfig updateConfig(Value config) {
    return new UpdateConfig(
        config.get("parallelism").isSet() ? config.get("parallelism").nonNegative() : 1,
        config.get("delay").durationNanos(),
        config.get("failure_action").oneOf("pause", "continue", "rollback"),
        config.get("monitor").durationNanos(),
        config.get("max_failure_ratio").decimal(1).doubleValue(),
        Objects.requireNonNullElse(config.get("order").oneOf("stop-first", "start-first"), ""));
  }
}
