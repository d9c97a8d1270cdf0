package io.skep.migration.compose;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.skep.model.spec.DataHosts;
import io.skep.model.spec.NetworkSpec;
import io.skep.model.spec.StartAfter;
import io.skep.model.stack.StackSpec;
import io.skep.model.volume.ClusterMount;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Translates a service spec to the Compose format. Each translated field is removed from a copy of
 * the spec, so the fields that remain are the ones that Compose cannot express.
 */
final class ComposeService {
  private static final String TASK = "/TaskTemplate";
  private static final String CONTAINER = TASK + "/ContainerSpec";

  /** Paths of fields that Docker or its client sets on deployment, so they are not lost. */
  private static final Pattern IMPLIED_FIELDS =
      Pattern.compile(
          "/Name|/TaskTemplate/(ForceUpdate|Runtime|Placement/Platforms.*)|.*/(Secret|Config)ID");

  private final ObjectNode remaining;
  private final ObjectNode service = JsonNodeFactory.instance.objectNode();

  /** Declares the objects that a service uses at the file's top level, and returns their keys. */
  interface Declarations {
    String network(JsonNode attachment);

    /** Declares a mount's volume, and removes the translated options from the mount. */
    String volume(JsonNode mount);

    /** Declares a cluster volume, given by name, or all volumes of {@code group:NAME}. */
    String clusterVolume(String source);

    String secret(String name);

    String config(String name);
  }

  ComposeService(JsonNode spec, Declarations declarations) {
    this.remaining = spec.deepCopy();
    translateContainer(remaining.at(CONTAINER));
    translateReferences(remaining.at(CONTAINER), declarations);
    translateDeploy(service.withObjectProperty("deploy"));
    moveFields(
        remaining.at(TASK + "/LogDriver"),
        service,
        "Name=logging/driver",
        "Options=logging/options");
    for (JsonNode port : remaining.at("/EndpointSpec/Ports")) {
      moveFields(
          port,
          service.withArrayProperty("ports").addObject(),
          "TargetPort=target",
          "PublishedPort=published",
          "Protocol=protocol",
          "PublishMode=mode");
    }
  }

  ObjectNode json() {
    return service;
  }

  /** Whether the service uses fields that need Compose format 3.13 instead of 3.9. */
  boolean needsVersion3Point13() {
    return service.path("healthcheck").has("start_interval")
        || service.path("networks").valueStream().anyMatch(each -> each.has("driver_opts"));
  }

  List<String> untranslatedFields() {
    return untranslatedFields("", remaining).toList();
  }

  private static Stream<String> untranslatedFields(String path, JsonNode value) {
    if (value.isContainerNode()) {
      return value.isArray()
          ? value.valueStream().flatMap(each -> untranslatedFields(path, each)).distinct()
          : value
              .propertyStream()
              .flatMap(each -> untranslatedFields(path + "/" + each.getKey(), each.getValue()));
    }
    return Set.of("", "null", "false", "0", "default").contains(value.asText())
            || IMPLIED_FIELDS.matcher(path).matches()
        ? Stream.empty()
        : Stream.of(path.substring(1));
  }

  private void translateContainer(JsonNode from) {
    if (from.at("/Healthcheck/StartInterval").asLong() == 0) {
      removeField(from, "Healthcheck/StartInterval"); // 0 is the default, and needs no format 3.13.
    }
    // OomScoreAdj is not translated: Docker's client (28.2) accepts oom_score_adj, but drops it.
    moveFields(
        from,
        service,
        "Image=image",
        "Command=entrypoint",
        "Args=command",
        "Env=environment",
        "Labels=labels",
        "Hostname=hostname",
        "Dir=working_dir",
        "User=user",
        "Init=init",
        "StopSignal=stop_signal",
        "TTY=tty",
        "OpenStdin=stdin_open",
        "ReadOnly=read_only",
        "Sysctls=sysctls",
        "CapabilityAdd=cap_add",
        "CapabilityDrop=cap_drop",
        "DNSConfig/Nameservers=dns",
        "DNSConfig/Search=dns_search",
        "Healthcheck/Test=healthcheck/test",
        "Healthcheck/Retries=healthcheck/retries");
    moveFields(
        from,
        service,
        ComposeService::duration,
        "StopGracePeriod=stop_grace_period",
        "Healthcheck/Interval=healthcheck/interval",
        "Healthcheck/Timeout=healthcheck/timeout",
        "Healthcheck/StartPeriod=healthcheck/start_period",
        "Healthcheck/StartInterval=healthcheck/start_interval");
    for (JsonNode line : removeField(from, "Hosts")) {
      String[] hostsEntry = line.asText().split("\\s+");
      Stream.of(hostsEntry)
          .skip(1)
          .forEach(
              name -> service.withArrayProperty("extra_hosts").add(name + ":" + hostsEntry[0]));
    }
    for (JsonNode limit : removeField(from, "Ulimits")) {
      moveFields(
          limit,
          service.withObjectProperty("ulimits").putObject(limit.path("Name").asText()),
          "Soft=soft",
          "Hard=hard");
    }
  }

  private void translateReferences(JsonNode container, Declarations declarations) {
    for (JsonNode attachment : SwarmObjects.attachments(remaining)) {
      moveFields(
          attachment,
          service.withObjectProperty("networks").putObject(declarations.network(attachment)),
          "Aliases=aliases",
          "DriverOpts=driver_opts");
      removeField(attachment, "Target");
    }
    for (JsonNode mount : container.path("Mounts")) {
      ObjectNode to = service.withArrayProperty("volumes").addObject();
      if (mount.path("Type").asText().equals("volume") && mount.has("Source")) {
        ((ObjectNode) mount).put("Source", declarations.volume(mount));
      } else if (mount.path("Type").asText().equals(ClusterMount.TYPE)) {
        ((ObjectNode) mount)
            .put("Source", declarations.clusterVolume(mount.path("Source").asText()));
      }
      moveFields(
          mount,
          to,
          "Type=type",
          "Source=source",
          "Target=target",
          "ReadOnly=read_only",
          "Consistency=consistency",
          "BindOptions/Propagation=bind/propagation",
          "VolumeOptions/NoCopy=volume/nocopy",
          "TmpfsOptions/SizeBytes=tmpfs/size");
    }
    container
        .path("Secrets")
        .forEach(
            each ->
                addFileReference(
                    each,
                    "secrets",
                    declarations.secret(removeField(each, "SecretName").asText())));
    container
        .path("Configs")
        .valueStream()
        .filter(each -> each.has("File"))
        .forEach(
            each ->
                addFileReference(
                    each,
                    "configs",
                    declarations.config(removeField(each, "ConfigName").asText())));
  }

  private void addFileReference(JsonNode reference, String kind, String source) {
    moveFields(
        reference.path("File"),
        service.withArrayProperty(kind).addObject().put("source", source),
        "Name=target",
        "UID=uid",
        "GID=gid",
        "Mode=mode");
  }

  private void translateDeploy(ObjectNode to) {
    remaining
        .path("Mode")
        .forEachEntry(
            (mode, options) ->
                to.put("mode", mode.replace("Job", "-job").toLowerCase(Locale.ROOT)));
    JsonNode job = remaining.at("/Mode/ReplicatedJob");
    if (job.path("MaxConcurrent").equals(job.path("TotalCompletions"))) {
      removeField(job, "MaxConcurrent");
    }
    moveFields(
        remaining,
        to,
        "Mode/Replicated/Replicas=replicas",
        "Mode/ReplicatedJob/TotalCompletions=replicas",
        "Labels=labels",
        "EndpointSpec/Mode=endpoint_mode");
    for (String kind : List.of("Update", "Rollback")) {
      JsonNode from = remaining.path(kind + "Config");
      if (!from.isEmpty()) {
        ObjectNode config = to.putObject(kind.toLowerCase(Locale.ROOT) + "_config");
        moveFields(
            from,
            config,
            "Parallelism=parallelism",
            "FailureAction=failure_action",
            "MaxFailureRatio=max_failure_ratio",
            "Order=order");
        moveFields(from, config, ComposeService::duration, "Delay=delay", "Monitor=monitor");
      }
    }
    JsonNode restart = remaining.at(TASK + "/RestartPolicy");
    moveFields(
        restart,
        to,
        "Condition=restart_policy/condition",
        "MaxAttempts=restart_policy/max_attempts");
    moveFields(
        restart,
        to,
        ComposeService::duration,
        "Delay=restart_policy/delay",
        "Window=restart_policy/window");
    JsonNode placement = remaining.at(TASK + "/Placement");
    moveFields(
        placement,
        to,
        "Constraints=placement/constraints",
        "MaxReplicas=placement/max_replicas_per_node");
    placement
        .path("Preferences")
        .forEach(
            each ->
                moveFields(
                    each,
                    to.withArray("/placement/preferences").addObject(),
                    "Spread/SpreadDescriptor=spread"));
    translateResources(remaining.at(TASK + "/Resources"), to);
  }

  private static void translateResources(JsonNode from, ObjectNode to) {
    moveFields(
        from,
        to,
        nanos ->
            TextNode.valueOf(
                BigDecimal.valueOf(nanos.asLong(), 9).stripTrailingZeros().toPlainString()),
        "Limits/NanoCPUs=resources/limits/cpus",
        "Reservations/NanoCPUs=resources/reservations/cpus");
    moveFields(
        from,
        to,
        bytes -> TextNode.valueOf(bytes.asText()),
        "Limits/MemoryBytes=resources/limits/memory",
        "Reservations/MemoryBytes=resources/reservations/memory");
    moveFields(from, to, "Limits/Pids=resources/limits/pids");
    for (JsonNode each : from.findValues("DiscreteResourceSpec")) {
      moveFields(
          each,
          to.withArray("/resources/reservations/generic_resources")
              .addObject()
              .putObject("discrete_resource_spec"),
          "Kind=kind",
          "Value=value");
    }
  }

  private static JsonNode duration(JsonNode nanos) {
    return TextNode.valueOf(
        BigDecimal.valueOf(nanos.asLong(), 9).stripTrailingZeros().toPlainString() + "s");
  }

  /** Moves the fields that are set; each is given as {@code path/in/source=path/in/target}. */
  static void moveFields(JsonNode from, ObjectNode to, String... fields) {
    moveFields(from, to, UnaryOperator.identity(), fields);
  }

  private static void moveFields(
      JsonNode from, ObjectNode to, UnaryOperator<JsonNode> convert, String... fields) {
    for (String field : fields) {
      String[] paths = field.split("=");
      JsonNode value = removeField(from, paths[0]);
      if (value instanceof ObjectNode map) { // drop the labels and options that Docker or Skep adds
        map.remove(
            List.of(
                StackSpec.NAMESPACE,
                StackSpec.IMAGE_LABEL,
                NetworkSpec.VXLANS_OPTION,
                DataHosts.LABEL,
                StartAfter.LABEL));
      }
      if (value.isContainerNode() ? !value.isEmpty() : !value.asText("").isEmpty()) {
        JsonPointer pointer = JsonPointer.compile("/" + paths[1]);
        to.withObject(pointer.head())
            .set(pointer.last().getMatchingProperty(), convert.apply(value));
      }
    }
  }

  private static JsonNode removeField(JsonNode from, String path) {
    JsonPointer pointer = JsonPointer.compile("/" + path);
    JsonNode value = from.at(pointer);
    if (from.at(pointer.head()) instanceof ObjectNode parent) {
      parent.remove(pointer.last().getMatchingProperty());
    }
    return value;
  }
}
