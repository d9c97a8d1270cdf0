package io.skep.compose;

import io.skep.model.spec.ComposeService;
import io.skep.model.spec.ContainerOption;
import io.skep.model.spec.container.ContainerSpec;
import io.skep.model.spec.container.DnsConfig;
import io.skep.model.spec.container.Healthcheck;
import io.skep.model.spec.container.ImageName;
import io.skep.model.spec.container.Mount;
import io.skep.model.spec.container.Privileges;
import io.skep.model.spec.container.Ulimit;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts the container-level keys of a service in a Compose file into a container spec. */
final class Containers {
  private Containers() {}

  static ContainerSpec read(
      Project project, Value service, List<Mount> mounts, ContainerOptionLabels options) {
    Map<String, String> labels = project.labels(service);
    Templates templates = new Templates(project, service); // escapes {{, which Swarm would expand
    if (project.isCompose()) {
      options.read(project, service);
      new SharedNamespaces(project).addTo(options, service);
    }
    if (project.followsComposeRules(service)) { // it has no Swarm-only deploy settings
      labels.put(ComposeService.LABEL, service.key());
    } else {
      warnOfSelfCheck(service);
    }
    Devices.addTo(labels, service);
    List<String> capAdd = Security.capabilities(service.get("cap_add"));
    List<String> capDrop =
        Security.capabilities(service.get("cap_drop")).stream()
            .filter(name -> !capAdd.contains(name))
            .toList();
    List<String> entrypoint = service.get("entrypoint").texts();
    List<String> command = service.get("command").texts();
    // A spec cannot have an empty entrypoint, but the command can take its place.
    boolean isEntrypointCleared = service.get("entrypoint").isList() && entrypoint.isEmpty();
    if (isEntrypointCleared && project.format() != FileFormat.STACK && !command.isEmpty()) {
      entrypoint = command;
      command = List.of();
    } else if (isEntrypointCleared && project.isCompose()) {
      options.putUnlessEmpty(ContainerOption.ENTRYPOINT, service.get("entrypoint"), "none");
    } else if (isEntrypointCleared) {
      service.get("entrypoint").ignore("the image's entrypoint stays unless another is named");
    }
    Value oomScore = service.get("oom_score_adj");
    Privileges privileges = Security.privileges(project, service, options);
    options.addTo(labels); // the keys for which a spec has no field
    Value hostname = service.get("hostname");
    return new ContainerSpec(
        ImageName.familiar(imageReference(service.get("image").text())),
        labels,
        Omitted.nullIfEmpty(entrypoint),
        Omitted.nullIfEmpty(command),
        hostname.text().isEmpty() ? null : templates.escape(hostname, hostname.text()),
        Omitted.nullIfEmpty(environment(service.get("environment"), templates)),
        service.get("working_dir").textOrNull(),
        service.get("user").textOrNull(),
        Omitted.nullIfEmpty(service.get("group_add").texts()),
        privileges,
        service.get("init").ifSet(Value::flag),
        service.get("stop_signal").textOrNull(),
        service.get("tty").flag(),
        service.get("stdin_open").flag(),
        service.get("read_only").flag(),
        Omitted.nullIfEmpty(mounts.stream().map(templates::escapeMount).toList()),
        service.get("stop_grace_period").ifSet(Value::durationNanos),
        service.get("healthcheck").ifSet(Containers::healthcheck),
        Omitted.nullIfEmpty(
            service.get("extra_hosts").items().stream().map(Containers::extraHost).toList()),
        dns(service),
        Omitted.nullIfEmpty(SecretsAndConfigs.secretsOf(project, service)),
        Omitted.nullIfEmpty(SecretsAndConfigs.configsOf(project, service)),
        service.get("isolation").textOrNull(),
        Omitted.nullIfEmpty(service.get("sysctls").mapping()),
        Omitted.nullIfEmpty(capAdd),
        Omitted.nullIfEmpty(capDrop),
        Omitted.nullIfEmpty(
            service.get("ulimits").entries().stream().map(Containers::ulimit).toList()),
        // a stack file ignores this key
        project.appliesElseWarn(oomScore) ? oomScore.number(-1000, 1000) : 0);
  }

  /** Adds {@code sha256:} to a bare image ID, which an engine accepts but a spec does not. */
  static String imageReference(String image) {
    return image.matches("[0-9a-f]{64}") ? "sha256:" + image : image;
  }

  private static List<String> environment(Value variables, Templates templates) {
    return variables.entries().stream()
        .map(
            each ->
                each.isSet() ? each.key() + "=" + templates.escape(each, each.text()) : each.key())
        .sorted()
        .toList();
  }

  /** Warns of a health check that calls the service's name, which reaches only healthy tasks. */
  private static void warnOfSelfCheck(Value service) {
    Value test = service.get("healthcheck").get("test");
    Pattern ownHost =
        Pattern.compile("(//|@|-h ?|--host[= ])" + Pattern.quote(service.key()) + "([:/\\s\"']|$)");
    if (ownHost.matcher(String.join(" ", test.texts())).find()
        && !service.get("hostname").text().equals(service.key())) {
      test.warn("a task cannot reach its own service before it is healthy; use localhost");
    }
  }

  private static Healthcheck healthcheck(Value check) {
    Healthcheck enabled =
        new Healthcheck(
            Omitted.nullIfEmpty(check.get("test").texts()),
            check.get("interval").durationNanos(),
            check.get("timeout").durationNanos(),
            check.get("start_period").durationNanos(),
            check.get("start_interval").durationNanos(),
            check.get("retries").nonNegative());
    return check.get("disable").flag() ? new Healthcheck(List.of("NONE"), 0, 0, 0, 0, 0) : enabled;
  }

  private static String extraHost(Value entry) {
    String[] parts = entry.text().split("[=:]", 2);
    if (parts.length < 2) {
      entry.refuse("NAME=ADDRESS");
      return "";
    }
    return parts[1].replaceAll("^\\[(.+)]$", "$1") + " " + parts[0];
  }

  private static @Nullable DnsConfig dns(Value service) {
    DnsConfig dns =
        new DnsConfig(
            Omitted.nullIfEmpty(service.get("dns").texts()),
            Omitted.nullIfEmpty(service.get("dns_search").texts()),
            Omitted.nullIfEmpty(service.get("dns_opt").texts()));
    return dns.equals(new DnsConfig(null, null, null)) ? null : dns;
  }

  private static Ulimit ulimit(Value limit) {
    Value hard = limit.isMapping() ? limit.get("hard") : limit;
    Value soft = limit.isMapping() ? limit.get("soft") : limit;
    return new Ulimit(
        limit.key(), hard.number(-1, Long.MAX_VALUE), soft.number(-1, Long.MAX_VALUE));
  }
}
