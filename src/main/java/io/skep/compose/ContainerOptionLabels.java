package io.skep.compose;

import io.skep.model.Feature;
import io.skep.model.display.PlainText;
import io.skep.model.spec.ContainerOption;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Collects the Compose keys of one service for which a Swarm spec has no field, such as privileged.
 * They become container labels, which the agent applies. A "harmless" warning concerns a value that
 * does not change behaviour; {@code refuse} reports an error with the expected values.
 */
final class ContainerOptionLabels {
  private static final Pattern EXPOSED =
      Pattern.compile("(\\d{1,5})(?:-(\\d{1,5}))?(?:/(tcp|udp|sctp))?");
  private static final int MAX_EXPOSED_PORTS = 1_000;

  private final Map<ContainerOption, String> values = new EnumMap<>(ContainerOption.class);

  /** Reads the keys that do not depend on other services. */
  void read(Project project, Value service) {
    if (service.get("privileged").flag()) {
      putUnlessEmpty(ContainerOption.PRIVILEGED, service.get("privileged"), "true");
    }
    if (service.get("oom_kill_disable").flag()) {
      putUnlessEmpty(ContainerOption.OOM_KILL_DISABLE, service.get("oom_kill_disable"), "true");
    }
    put(ContainerOption.UTS, service.get("uts"));
    put(ContainerOption.USERNS, service.get("userns_mode"));
    put(ContainerOption.CGROUPNS, service.get("cgroupns_mode"));
    put(ContainerOption.CGROUPNS, service.get("cgroup"));
    put(ContainerOption.CGROUP_PARENT, service.get("cgroup_parent"));
    put(ContainerOption.RUNTIME, service.get("runtime"));
    put(ContainerOption.CPU_SHARES, service.get("cpu_shares"));
    put(ContainerOption.CPUSET_CPUS, service.get("cpuset"));
    put(ContainerOption.DOMAINNAME, service.get("domainname"));
    for (Value rule : service.get("device_cgroup_rules").items()) {
      add(ContainerOption.DEVICE_CGROUP_RULE, rule, rule.text());
    }
    readExposedPorts(project, service);
    readPullPolicy(service.get("pull_policy"));
  }

  private void readPullPolicy(Value policy) {
    String normalized =
        switch (policy.text()) {
          case "", "always", "missing", "never" -> policy.text();
          case "if_not_present" -> "missing";
          case "build" -> {
            policy.warn("images are built only with --build, so it means missing");
            yield "missing";
          }
          case String text when text.matches("refresh|daily|weekly|every_\\w+") -> {
            policy.warnHarmless("each deployment follows the tag, as with always");
            yield "always";
          }
          default -> {
            policy.refuse("always, missing, if_not_present or never");
            yield "";
          }
        };
    putUnlessEmpty(ContainerOption.PULL, policy, normalized);
  }

  /** Sets the exposed ports, which open nothing but tell proxies like Traefik where to connect. */
  private void readExposedPorts(Project project, Value service) {
    Value list = service.get("expose");
    Set<String> ports = new LinkedHashSet<>();
    for (Value item : list.items()) {
      Matcher range = EXPOSED.matcher(item.text());
      if (!range.matches()) {
        item.refuse("a port, or a range such as 8000-8009/tcp");
      } else if (ports.size() <= MAX_EXPOSED_PORTS) {
        int first = Integer.parseInt(range.group(1));
        String protocol = "/" + (range.group(3) == null ? "tcp" : range.group(3));
        IntStream.rangeClosed(
                first, range.group(2) == null ? first : Integer.parseInt(range.group(2)))
            .forEach(port -> ports.add(port + protocol));
      }
    }
    if ((project.usesSkep05Rules() || !service.get("labels").isBlank())
        && service.get("network_mode").isBlank()) {
      // Also expose the targets of published ports, because the engine does not see the routing
      // mesh. Skep 0.4.0 did so only for labelled services, but some proxies are configured by env.
      for (Value port : service.get("ports").items()) {
        ports.add(
            port.get("target").nonNegative()
                + "/"
                + port.get("protocol").textOr("tcp").toLowerCase(Locale.ROOT));
      }
    }
    if (ports.size() > MAX_EXPOSED_PORTS
        || !project.deployed().swarm().features().test(Feature.CONTAINER_OPTIONS)) {
      list.ignoreHarmless("services in a network reach all ports of each other");
    } else {
      putUnlessEmpty(ContainerOption.EXPOSE, list, String.join(",", ports));
    }
  }

  private void put(ContainerOption option, Value value) {
    putUnlessEmpty(option, value, value.text());
  }

  void putUnlessEmpty(ContainerOption option, Value origin, String text) {
    if (option.isValidValue(text)) {
      values.put(option, text);
    } else if (!text.isEmpty()) {
      origin.refuse(PlainText.quoted(text), option.expected());
    }
  }

  /** Appends an item to an option that is a comma-separated list. */
  void add(ContainerOption option, Value origin, String item) {
    String before = values.get(option);
    putUnlessEmpty(
        option, origin, before == null || !option.isValidValue(item) ? item : before + "," + item);
  }

  void addTo(Map<String, String> labels) {
    values.forEach((option, value) -> labels.put(option.label(), value));
  }
}
