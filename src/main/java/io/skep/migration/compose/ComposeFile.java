package io.skep.migration.compose;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.skep.model.stack.StackSpec;
import io.skep.model.volume.ClusterMount;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Exports services as a file for {@code docker stack deploy}. The networks, volumes, secrets and
 * configs that they use keep their names. Declaring one returns its key in the file.
 */
public final class ComposeFile implements ComposeService.Declarations {
  private final SwarmObjects swarm;
  private final String stack;
  private final @Nullable String file;
  private final ObjectNode document = JsonNodeFactory.instance.objectNode().put("version", "3.9");
  private final Map<String, byte[]> configs = new TreeMap<>();
  private final Set<String> notes = new TreeSet<>();

  /**
   * Translates the services of a stack, or all if {@code stack} is empty. {@code file} is the name
   * under which the file will be saved, with the configs beside it; null if it is only printed.
   */
  public ComposeFile(SwarmObjects swarm, String stack, @Nullable String file) {
    this.swarm = swarm;
    this.stack = stack;
    this.file = file;
    ObjectNode services = document.putObject("services");
    swarm
        .services()
        .forEach(
            (name, service) -> {
              if (belongsToStack(service.path("Spec"))) {
                ComposeService translated = new ComposeService(service.path("Spec"), this);
                String key =
                    name.startsWith(stack + "_") ? name.substring(stack.length() + 1) : name;
                // Docker's client adds the service's key as an alias again.
                translated
                    .json()
                    .path("networks")
                    .forEach(
                        network ->
                            network
                                .withArrayProperty("aliases")
                                .removeIf(alias -> alias.asText().equals(key)));
                services.set(key, translated.json());
                if (service.at("/Spec/Labels").has("io.skep.format")) {
                  // The stack was deployed with Compose semantics. The exported specs are final, so
                  // they must be read in Docker's stack format.
                  document.put("x-skep-format", "stack");
                }
                if (translated.needsVersion3Point13()) {
                  document.put("version", "3.13"); // Only if needed: older clients reject 3.13.
                }
                translated
                    .untranslatedFields()
                    .forEach(
                        field ->
                            notes.add("service " + name + ": a Compose file cannot have " + field));
              }
            });
  }

  public boolean isEmpty() {
    return document.path("services").isEmpty();
  }

  /** Returns notes for the user: settings that were lost, and steps to do by hand. */
  public Set<String> notes() {
    return notes;
  }

  public JsonNode json() {
    return escapeDollars(document.deepCopy());
  }

  public String yaml() throws JsonProcessingException {
    return new YAMLMapper().writeValueAsString(json());
  }

  /** Returns the content of each config, by the name of the file to save it in. */
  public Map<String, byte[]> configs() {
    return configs;
  }

  /** Doubles dollar signs in place, so that Docker's client does not expand them as variables. */
  private static JsonNode escapeDollars(JsonNode value) {
    if (value instanceof ObjectNode object) {
      object.properties().forEach(each -> each.setValue(escapeDollars(each.getValue())));
    } else if (value instanceof ArrayNode array) {
      for (int i = 0; i < array.size(); i++) {
        array.set(i, escapeDollars(array.path(i)));
      }
    }
    return value.isTextual() ? TextNode.valueOf(value.asText().replace("$", "$$")) : value;
  }

  private boolean belongsToStack(JsonNode spec) {
    return stack.isEmpty() || spec.path("Labels").path(StackSpec.NAMESPACE).asText().equals(stack);
  }

  private ObjectNode declare(String kind, String name) {
    return document.withObjectProperty(kind + "s").putObject(key(name)).put("name", name);
  }

  /** Returns a valid Compose key for a name, which for a volume may be a Go template. */
  private static String key(String name) {
    return name.replaceAll("[^a-zA-Z0-9._-]", "_");
  }

  private String declareExternal(String kind, String name) {
    declare(kind, name).put("external", true);
    notes.add(kind + " " + name + " must exist before the file is deployed");
    return key(name);
  }

  @Override
  public String network(JsonNode attachment) {
    String name = swarm.networkName(attachment);
    JsonNode network = swarm.networks().get(name);
    if (network == null
        || !belongsToStack(network)
        || !network.path("Driver").asText().equals("overlay")) {
      return declareExternal("network", name);
    }
    ComposeNetwork.translate(network, declare("network", name))
        .forEach(field -> notes.add("network " + name + ": a Compose file cannot have " + field));
    return key(name);
  }

  @Override
  public String volume(JsonNode mount) {
    String name = mount.path("Source").asText();
    ComposeService.moveFields(
        mount.path("VolumeOptions"),
        document.withObjectProperty("volumes").withObjectProperty(key(name)).put("name", name),
        "Labels=labels",
        "DriverConfig/Name=driver", // from the API's path to Compose's key
        "DriverConfig/Options=driver_opts");
    return key(name);
  }

  @Override
  public String clusterVolume(String source) {
    Optional<String> group = new ClusterMount(source, "", false).group();
    if (group.isEmpty()) {
      return declareClusterVolume(source);
    }
    swarm
        .volumes()
        .forEach(
            (name, volume) -> {
              if (volume.at("/ClusterVolume/Spec/Group").asText().equals(group.get())) {
                declareClusterVolume(name);
              }
            });
    return source;
  }

  private String declareClusterVolume(String name) {
    JsonNode volume = swarm.volumes().get(name);
    if (volume == null || !belongsToStack(volume)) {
      return declareExternal("volume", name);
    }
    ComposeVolume.translate(volume, declare("volume", name), this::secret);
    notes.add("volume " + name + " is created by skep deploy, but not by docker stack deploy");
    return key(name);
  }

  @Override
  public String secret(String name) {
    return declareExternal("secret", name);
  }

  @Override
  public String config(String name) {
    JsonNode config = swarm.configs().get(name);
    if (config != null && config.at("/Spec/Data").asText().isEmpty()) {
      notes.add(
          "warning: the content of config "
              + name
              + " is lost, as it was removed; create it again");
      return declareExternal("config", name);
    }
    if (file == null || config == null) {
      return declareExternal("config", name);
    }
    String configFile = file + "." + key(name);
    configs.put(configFile, Base64.getDecoder().decode(config.at("/Spec/Data").asText()));
    ComposeService.moveFields(
        config.path("Spec").deepCopy(),
        declare("config", name).put("file", "./" + configFile),
        "Labels=labels",
        "Templating/Name=template_driver");
    return key(name);
  }
}
