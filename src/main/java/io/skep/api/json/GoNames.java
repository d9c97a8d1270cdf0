package io.skep.api.json;

import io.skep.model.spec.Global;
import io.skep.model.spec.GlobalJob;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.Replicated;
import io.skep.model.spec.ResourceLimits;
import io.skep.model.spec.container.BindOptions;
import io.skep.model.spec.container.ClusterOptions;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.DnsConfig;
import io.skep.model.spec.container.FileTarget;
import io.skep.model.spec.container.Healthcheck;
import io.skep.model.spec.container.ImageOptions;
import io.skep.model.spec.container.LogDriver;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.SelinuxContext;
import io.skep.model.spec.container.TmpfsOptions;
import io.skep.model.spec.container.Ulimit;
import io.skep.model.spec.container.VolumeOptions;
import io.skep.model.spec.swarm.CaConfig;
import io.skep.model.spec.swarm.ExternalCa;
import io.skep.model.spec.swarm.SwarmSpec;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The Go names of the spec records' types, which Docker's JSON decoding errors mention. */
final class GoNames {
  private static final Map<Class<?>, String> TYPES =
      Map.ofEntries(
          Map.entry(Global.class, "swarm.GlobalService"),
          Map.entry(GlobalJob.class, "swarm.GlobalJob"),
          Map.entry(Replicated.class, "swarm.ReplicatedService"),
          Map.entry(SwarmSpec.class, "swarm.Spec"),
          Map.entry(CaConfig.class, "swarm.CAConfig"),
          Map.entry(ExternalCa.class, "swarm.ExternalCA"),
          Map.entry(DnsConfig.class, "swarm.DNSConfig"),
          Map.entry(ResourceLimits.class, "swarm.Limit"),
          Map.entry(NetworkAttachment.class, "swarm.NetworkAttachmentConfig"),
          Map.entry(FileTarget.class, "swarm.SecretReferenceFileTarget"),
          Map.entry(SelinuxContext.class, "swarm.SELinuxContext"),
          Map.entry(LogDriver.class, "swarm.Driver"),
          Map.entry(Healthcheck.class, "container.HealthConfig"),
          Map.entry(Ulimit.class, "units.Ulimit"),
          Map.entry(Mount.class, "mount.Mount"),
          Map.entry(BindOptions.class, "mount.BindOptions"),
          Map.entry(VolumeOptions.class, "mount.VolumeOptions"),
          Map.entry(TmpfsOptions.class, "mount.TmpfsOptions"),
          Map.entry(ImageOptions.class, "mount.ImageOptions"),
          Map.entry(ClusterOptions.class, "mount.ClusterOptions"));

  private static final Set<String> UINT64_FIELDS =
      Set.of(
          "replicas",
          "maxConcurrent",
          "totalCompletions",
          "forceUpdate",
          "parallelism",
          "maxAttempts",
          "maxReplicas",
          "snapshotInterval",
          "keepOldSnapshots",
          "logEntriesForSlowFollowers",
          "forceRotate");

  private static final Set<String> UINT32_FIELDS =
      Set.of("targetPort", "publishedPort", "dataPathPort", "subnetSize");

  private static final Set<String> DURATION_FIELDS =
      Set.of(
          "delay",
          "monitor",
          "window",
          "stopGracePeriod",
          "heartbeatPeriod",
          "interval",
          "timeout",
          "startPeriod",
          "startInterval",
          "nodeCertExpiry");

  private static final Map<String, String> NAMED_FIELD_TYPES =
      Map.of(
          "NodeSpec.role", "swarm.NodeRole",
          "NodeSpec.availability", "swarm.NodeAvailability",
          "RestartPolicy.condition", "swarm.RestartPolicyCondition",
          "EndpointSpec.mode", "swarm.ResolutionMode",
          "PortConfig.protocol", "swarm.PortConfigProtocol",
          "PortConfig.publishMode", "swarm.PortConfigPublishMode",
          "Mount.type", "mount.Type",
          "TaskSpec.runtime", "swarm.RuntimeType",
          "ContainerSpec.isolation", "container.Isolation",
          "PayloadRequest.data", "[]uint8");

  private GoNames() {}

  static String goType(Class<?> record) {
    String known = TYPES.get(record);
    return known == null ? "swarm." + record.getSimpleName() : known;
  }

  static String unqualified(Class<?> record) {
    String name = goType(record);
    return name.substring(name.indexOf('.') + 1);
  }

  static String goType(RecordComponent field) {
    String fieldName = field.getName();
    String named =
        NAMED_FIELD_TYPES.get(field.getDeclaringRecord().getSimpleName() + "." + fieldName);
    if (named != null) {
      return named;
    }
    if (isInteger(field.getType())) {
      return isFileMode(field) ? "fs.FileMode" : integerType(fieldName, field.getDeclaringRecord());
    }
    return goType(field.getGenericType());
  }

  private static String integerType(String name, Class<?> owner) {
    if (UINT32_FIELDS.contains(name)) {
      return "uint32";
    }
    if (UINT64_FIELDS.contains(name)) {
      return "uint64";
    }
    if (DURATION_FIELDS.contains(name)) {
      return "time.Duration";
    }
    return owner == Healthcheck.class || name.endsWith("Tick") ? "int" : "int64";
  }

  /** The Go type of a value that is not an integer. */
  static String goType(Type type) {
    if (type instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      return generic.getRawType() == List.class
          ? "[]" + goType(arguments[0])
          : generic.getRawType() == Map.class ? "map[string]" + goType(arguments[1]) : "struct";
    }
    if (type == String.class) {
      return "string";
    }
    if (type == boolean.class || type == Boolean.class) {
      return "bool";
    }
    return type == double.class ? "float32" : type instanceof Class<?> c ? goType(c) : "struct";
  }

  static boolean isInteger(Class<?> type) {
    return type == long.class || type == Long.class;
  }

  static boolean isSigned(String goType) {
    return !goType.startsWith("uint") && !goType.equals("fs.FileMode");
  }

  /** The largest value that this Go number type accepts. */
  static long maximum(String goType) {
    return goType.equals("uint32") || goType.equals("fs.FileMode") ? 0xFFFFFFFFL : Long.MAX_VALUE;
  }

  private static boolean isFileMode(RecordComponent field) {
    return field.getName().equals("mode") && field.getDeclaringRecord() != ContainerSpec.class;
  }
}
