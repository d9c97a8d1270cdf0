package io.skep.compose;

import io.skep.model.spec.ContainerOption;
import io.skep.model.spec.LocalNetwork;
import io.skep.model.spec.NetworkAttachment;
import io.skep.model.spec.NetworkRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Converts the {@code networks} and {@code network_mode} of the services in a Compose file. A
 * {@link Value} is a node of the file's JSON: {@code refuse} reports an error with what was
 * expected, {@code ignore} a warning with the reason, and {@code report} a known difference from
 * Compose. The "options" collect container settings for which Swarm's spec has no field.
 */
final class Networks {
  private static final Set<String> BUILT_IN = Set.of("default", "bridge", "host", "none");

  private final Project project;
  private final Value declared;
  private final NetworkDeclarations declarations;
  private final Aliases aliases;
  private final Set<String> used = new TreeSet<>();

  Networks(Project project) {
    this.project = project;
    this.declared = project.model().get("networks");
    this.declarations = new NetworkDeclarations(project);
    this.aliases = new Aliases(project);
  }

  /** Returns a service's swarm networks, and adds its host-local ones to the options. */
  List<NetworkAttachment> attachments(Value service, ContainerOptionLabels options) {
    Value mode = service.get("network_mode");
    if (!mode.text().isEmpty() && project.isCompose()) {
      return forNetworkMode(service, mode, options);
    }
    if (mode.text().matches("(?s)none|.*:.*") && !isDeployedAsStack(service)) {
      mode.refuse("--read-as compose; otherwise the service would join the stack's networks");
    } else if (!mode.isBlank() && !mode.text().equals("host")) {
      mode.ignore("the service joins the networks of the stack; --read-as compose honours it");
    } else if (project.appliesElseWarn(mode)) { // "host", unless this is a stack file
      requireNoNetworks(service, mode);
      return List.of(new NetworkAttachment("host", null, null));
    }
    if (project.isCompose() && usesGateway(service)) {
      HostWarnings.checkDefaultRoute(service);
    }
    return networksOf(service).stream()
        .flatMap(network -> attachment(service, network, options))
        .sorted(Comparator.comparing(NetworkAttachment::target))
        .toList();
  }

  /** Whether the service's outbound traffic goes through its node's gateway network. */
  private boolean usesGateway(Value service) {
    return networksOf(service).stream().noneMatch(each -> isHostLocal(each.key()))
        && !isInternalOnly(service);
  }

  private boolean isInternalOnly(Value service) {
    return networksOf(service).stream()
        .allMatch(each -> declared.get(each.key()).get("internal").flag());
  }

  /** Whether the service is already deployed from a stack file, which ignores network_mode. */
  private boolean isDeployedAsStack(Value service) {
    return project.format() == FileFormat.STACK
        && !project.deployed().hasComposeLabel() // no service came from a Compose-format file
        && project.deployed().services().containsKey(project.serviceName(service.key()));
  }

  private List<NetworkAttachment> forNetworkMode(
      Value service, Value mode, ContainerOptionLabels options) {
    requireNoNetworks(service, mode);
    String name = mode.text().equals("default") ? "bridge" : mode.text();
    if (name.equals("host")) {
      HostWarnings.checkHostNetwork(service);
    }
    if (name.equals("none")) {
      options.putUnlessEmpty(ContainerOption.NETWORK, mode, name);
    } else if (name.contains(":")) {
      // SharedNamespaces sets the option. Docker refuses these keys with a shared network.
      Stream.of("ports", "expose", "hostname", "dns", "extra_hosts")
          .map(service::get)
          .filter(key -> !key.isBlank())
          .forEach(key -> key.refuse("none; set it on the service whose network this one shares"));
    } else if (BUILT_IN.contains(name) || project.deployed().swarm().hasNetwork().test(name)) {
      return List.of(new NetworkAttachment(name, null, null));
    } else {
      options.add(ContainerOption.LOCAL_NETWORKS, mode, name);
    }
    return List.of();
  }

  private static void requireNoNetworks(Value service, Value mode) {
    if (!service.get("networks").entries().isEmpty()) {
      mode.refuse("either network_mode or networks");
    }
  }

  private static List<Value> networksOf(Value service) {
    List<Value> joined = service.get("networks").entries();
    return joined.isEmpty() ? List.of(service.get("networks").get("default")) : joined;
  }

  private Stream<NetworkAttachment> attachment(
      Value service, Value network, ContainerOptionLabels options) {
    String key = network.key();
    used.add(key);
    String name =
        project.networkName(
            key.equals("default")
                ? declared.get(key)
                : project.declaration("networks", key, network));
    List<String> names = new ArrayList<>(network.get("aliases").texts());
    if (!BUILT_IN.contains(name)) {
      names.add(service.key());
      aliases.of(service.key(), key).stream()
          .filter(each -> !names.contains(each))
          .forEach(names::add);
    }
    if (isHostLocal(key)) {
      String address = network.get("ipv4_address").text();
      options.add(
          ContainerOption.LOCAL_NETWORKS, network, new LocalNetwork(name, address, names).text());
      return Stream.empty();
    }
    if (project.isCompose()
        && !declared.get(key).get("external").flag()
        && !network.get("driver_opts").isBlank()) {
      network.get("driver_opts").report(KnownDifference.ENDPOINT_OPTIONS);
    }
    if (hasFixedAddress(network)) {
      setFixedAddress(service, network, options);
    }
    return Stream.of(
        new NetworkAttachment(
            name,
            Omitted.nullIfEmpty(names),
            Omitted.nullIfEmpty(network.get("driver_opts").mapping())));
  }

  private void setFixedAddress(Value service, Value network, ContainerOptionLabels options) {
    Value address = network.get("ipv4_address");
    Value deploy = service.get("deploy");
    if (Math.max(deploy.get("replicas").nonNegative(), service.get("scale").nonNegative()) > 1
        || deploy.get("mode").text().startsWith("global")
        || Stream.of("update_config", "rollback_config")
            .anyMatch(key -> deploy.get(key).get("order").text().equals("start-first"))) {
      address.refuse("no fixed address for a service with several tasks at a time");
    }
    options.add(ContainerOption.IP, address, address.text());
    address.report(KnownDifference.FIXED_ADDRESS);
    declarations.reserve(network.key(), service.key(), address);
    if (!network.get("ipv6_address").text().isEmpty()) {
      declarations.checkIpv6(network.key(), address, network.get("ipv6_address"));
    }
  }

  private boolean hasFixedAddress(Value network) {
    return project.isCompose() && !network.get("ipv4_address").text().isEmpty();
  }

  /** Whether a network is external and not in the swarm, and so belongs to one Docker Engine. */
  private boolean isHostLocal(String key) {
    return project.isCompose()
        && declared.get(key).get("external").flag()
        && !project.deployed().swarm().hasNetwork().test(project.networkName(declared.get(key)));
  }

  /** Whether a service's networks work only while it stays on one node. */
  boolean isTiedToHost(Value service) {
    if (!project.isCompose()) {
      return false;
    }
    String mode = service.get("network_mode").text();
    return mode.isEmpty()
        ? networksOf(service).stream()
            .anyMatch(each -> isHostLocal(each.key()) || hasFixedAddress(each))
        : !BUILT_IN.contains(mode) && !project.deployed().swarm().hasNetwork().test(mode);
  }

  /**
   * Whether Compose would publish a service's ports; warns if not. Publishing them anyway would, in
   * a swarm, also open a route out of internal networks.
   */
  boolean publishesPorts(Value service) {
    Value ports = service.get("ports");
    if (!project.isCompose() || ports.isBlank()) {
      return true;
    }
    String mode = service.get("network_mode").text();
    if (mode.matches("host|none")) {
      ports.ignoreHarmless("Compose publishes no ports with this network_mode");
      return false;
    }
    // it has no Swarm-only deploy settings
    if (mode.isEmpty() && project.followsComposeRules(service) && isInternalOnly(service)) {
      ports.ignore("Compose publishes no ports of a service that has only internal networks");
      return false;
    }
    return true;
  }

  /** Returns the networks to create for the attachments converted so far. */
  List<NetworkRequest> networksToCreate() {
    return declarations.requests(used);
  }
}
