package io.skep.audit.difference;

import com.fasterxml.jackson.databind.JsonNode;
import io.skep.model.display.SecretMasking;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Display names and value formats for the JSON fields of specs, mostly as in Docker's CLI. */
final class Fields {
  /** Display names by {@code Field} or {@code Parent/Field}; empty for mere grouping fields. */
  private static final Map<String, String> DISPLAY_NAMES =
      parseTable(
          """
          TaskTemplate=,ContainerSpec=,Placement=,Resources=,Privileges=,EndpointSpec=,File=
          Orchestration=,EncryptionConfig=,TaskDefaults=,/Mode=,Replicated=,ReplicatedJob=
          Labels=label,ContainerSpec/Labels=container label,Limits=limit,Reservations=reserve
          NanoCPUs=cpu,MemoryBytes=memory,SwapBytes=swap,SizeBytes=size,Dir=workdir
          UpdateConfig=update,RollbackConfig=rollback,RestartPolicy=restart,Healthcheck=health
          Test=check,DNSConfig=dns,Nameservers=server,Options=option,DriverOpts=driver option
          EndpointSpec/Mode=endpoint mode,Mounts=mount,Ports=port,Networks=network,Aliases=alias
          Secrets=secret,Configs=config,SecretID=id,ConfigID=id,File/Name=target,Hosts=host
          Sysctls=sysctl,Ulimits=ulimit,Groups=group,Constraints=constraint,Platforms=platform
          Preferences=placement preference,GenericResources=generic resource,Plugins=plugin
          BindOptions=bind,VolumeOptions=volume,TmpfsOptions=tmpfs,ImageOptions=image
          DriverConfig=driver,DriverConfig/Name=,LogDriver/Name=,Driver/Name=,Templating/Name=
          TaskHistoryRetentionLimit=task history limit,CAConfig=ca,ExternalCAs=external ca
          SELinuxContext=selinux,AppArmor=apparmor,AutoLockManagers=autolock,IPv6=ipv6
          Pools=subnet,Routes=route,EngineVersion=version,TLSInfo=tls,PluginSpec=plugin
          """);

  private static final Set<String> MAPS =
      Set.of("Labels", "Options", "Sysctls", "DriverOpts", "IpamOptions", "AuxiliaryAddresses");

  private static final Set<String> COMMANDS = Set.of("Command", "Args", "Test");

  private static final Pattern CAMEL_CASE_BOUNDARY =
      Pattern.compile("(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])");

  private Fields() {}

  private static Map<String, String> parseTable(String text) {
    Map<String, String> table = new HashMap<>();
    for (String entry : text.strip().split("[,\n]")) {
      String[] sides = entry.split("=", -1);
      table.put(sides[0], sides[1]);
    }
    return Map.copyOf(table);
  }

  static String displayName(String parent, String field) {
    return DISPLAY_NAMES.getOrDefault(
        parent + "/" + field, DISPLAY_NAMES.getOrDefault(field, words(field)));
  }

  /** Returns a name that makes {@link SecretMasking} hide the CA's key; "" for any other field. */
  static String credentialName(String field) {
    return field.equals("SigningCAKey") ? "key" : "";
  }

  /** Whether this is a default value, which the description of a new entry omits. */
  static boolean isDefault(String name, @Nullable String value) {
    return Set.of("uid 0", "gid 0", "mode 0444", "publish mode ingress")
        .contains(name + " " + value);
  }

  static boolean isUserKeyedMap(String field) {
    return MAPS.contains(field);
  }

  /** Whether the field is a command line, which is compared as one value and not as a list. */
  static boolean isCommand(String field) {
    return COMMANDS.contains(field);
  }

  /** Formats a scalar or a command line, with its unit and with credentials masked. */
  static String formatValue(String field, JsonNode value, SecretMasking masking) {
    if (value.isArray()) {
      return masking.maskCommandLine(words(value));
    }
    if (!value.isIntegralNumber()) {
      return masking.maskValue(credentialName(field), value.asText());
    }
    return switch (field) {
      case "Delay",
          "Monitor",
          "Window",
          "Interval",
          "Timeout",
          "StartPeriod",
          "StartInterval",
          "StopGracePeriod",
          "HeartbeatPeriod",
          "NodeCertExpiry" ->
          Units.duration(value.asLong());
      case "MemoryBytes", "SwapBytes", "SizeBytes" -> Units.size(value.asLong());
      case "NanoCPUs" -> Units.cpus(value.asLong());
      case "Mode" -> Units.permissions(value.asLong());
      default -> value.asText();
    };
  }

  /** Returns {@code stop signal} for {@code StopSignal}. */
  static String words(String field) {
    return CAMEL_CASE_BOUNDARY.matcher(field).replaceAll(" ").toLowerCase(Locale.ROOT);
  }

  static List<String> words(JsonNode list) { // the strings of an array
    return list.valueStream().map(JsonNode::asText).toList();
  }
}
