package io.skep.audit.undo;

import io.skep.model.EntityKind;
import io.skep.model.display.SecretMasking;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.PayloadSpec;
import io.skep.model.spec.ServiceSpec;
import io.skep.model.spec.TaskSpec;
import io.skep.model.spec.container.LogDriver;
import io.skep.state.Endpoints;
import io.skep.state.SwarmView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tracks and rewrites the references of services to networks, secrets and configs. */
public final class References {
  public interface IdMapper {
    String of(EntityKind kind, String id, String name);
  }

  private final Map<String, Record> specs = new HashMap<>();

  /** Whether all networks, secrets and configs that the spec references still exist. */
  public static boolean allExist(SwarmView view, ServiceSpec spec) {
    References references = new References();
    return references
        .mapIds(spec, (kind, id, _) -> isGone(view, kind, id) ? "" : id)
        .equals(references.mapIds(spec, (_, id, _) -> id));
  }

  public static boolean isGone(SwarmView view, EntityKind kind, String id) {
    return kind == EntityKind.NETWORK
        ? Endpoints.findNetworkId(id, view.shared()) == null
        : view.isGone(kind.persistenceId(id));
  }

  /** Stores the past specs of the networks, secrets and configs that the service references. */
  void remember(ServiceSpec service, SpecLookup specsAtTheTime) {
    var _ =
        mapIds(
            service,
            (kind, id, name) -> {
              specsAtTheTime.find(kind, id).ifPresent(entry -> specs.put(id, entry.spec()));
              return id;
            });
  }

  /** Returns the remembered spec of an object; null if no service referenced it. */
  @Nullable Record spec(String id) {
    return specs.get(id);
  }

  String nameOrId(String id) {
    return SpecLookup.name(specs.get(id)).orElse(id);
  }

  public ServiceSpec mapIds(ServiceSpec service, IdMapper mapper) {
    BinaryOperator<String> secrets = (id, name) -> mapper.of(EntityKind.SECRET, id, name);
    BinaryOperator<String> configs = (id, name) -> mapper.of(EntityKind.CONFIG, id, name);
    UnaryOperator<String> networks = id -> mapper.of(EntityKind.NETWORK, id, nameOrId(id));
    ServiceSpec spec =
        service.withPayloadIds(secrets, configs).withNetworks(mapIds(service.networks(), networks));
    TaskSpec task = spec.taskTemplate();
    return task == null
        ? spec
        : spec.withTaskTemplate(task.withNetworks(mapIds(task.networks(), networks)));
  }

  private static @Nullable List<NetworkAttachment> mapIds(
      @Nullable List<NetworkAttachment> all, UnaryOperator<String> networks) {
    return all == null
        ? null
        : all.stream()
            .map(
                each ->
                    each.target() == null
                        ? each
                        : new NetworkAttachment(
                            networks.apply(each.target()), each.aliases(), each.driverOpts()))
            .toList();
  }

  /** Returns the command line that re-creates a secret or config, except for its content. */
  static String createCommand(
      EntityKind kind, String name, @Nullable Record spec, SecretMasking masking) {
    List<String> arguments = new ArrayList<>(List.of("docker", kind.toString(), "create"));
    boolean needsFile = true;
    if (spec instanceof PayloadSpec payload) {
      SpecLookup.labels(payload)
          .forEach(
              (key, value) ->
                  arguments.addAll(List.of("--label", key + "=" + masking.maskValue(key, value))));
      addDriver(arguments, "--template-driver", payload.templating());
      addDriver(arguments, "--driver", payload.driver());
      needsFile = !arguments.contains("--driver");
    }
    arguments.add(name);
    return arguments.stream().map(References::shellQuoted).collect(Collectors.joining(" "))
        + (needsFile ? " FILE" : "");
  }

  // LogDriver is the type of every driver
  private static void addDriver(List<String> arguments, String option, @Nullable LogDriver driver) {
    String name = driver == null ? null : driver.name();
    if (name != null && !name.isEmpty()) {
      arguments.addAll(List.of(option, name));
    }
  }

  private static String shellQuoted(String word) {
    return word.matches("[\\w.,=/:-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
