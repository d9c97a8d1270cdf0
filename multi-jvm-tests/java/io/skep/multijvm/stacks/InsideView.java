package io.skep.multijvm.stacks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What containers see of their surroundings: addresses, {@code /etc/hosts}, mounts and more. */
record InsideView(Site site, Step step) {
  private static final Pattern PRIVATE_ADDRESS =
      Pattern.compile("\\b(10|172|100|169|198)(\\.\\d+){3}\\b");

  List<Fact> of(Service service, Task task) {
    Stream<String> labels =
        task.container().at("/Config/Labels").properties().stream()
            .map(label -> "label: " + label.getKey() + "=" + label.getValue().asText());
    return Stream.concat(task.run(site, script()).orThrow().lines(), labels)
        .map(line -> general(line, task).split(":", 2))
        .map(parts -> new Fact(step, service.name(), parts[0], parts[1].strip(), null))
        .toList();
  }

  /** Replaces the ids, the slot and the addresses of a task by what they stand for. */
  private static String general(String line, Task task) {
    Map<String, String> networks = new HashMap<>();
    task.addresses().forEach((network, address) -> networks.put(address, network));
    if (line.startsWith("hostname -i")) { // chance decides among several networks
      networks.replaceAll((address, network) -> network.equals("ingress") ? network : "overlay");
    }
    return PRIVATE_ADDRESS
        .matcher(line)
        .replaceAll(found -> "<" + networks.getOrDefault(found.group(), "local") + ">")
        .replace("." + task.slot() + "." + task.id(), ".<slot>.<task>")
        .replaceAll(
            "-" + task.slot() + "(?=(:\\d+)?$)(?<!,.{0,99})",
            "-<slot>") // not in lists of all members
        .replace(task.id(), "<task>")
        .replace(task.shortId(), "<container>")
        .replace(task.task().path("NodeID").asText(), "<node>")
        .replace(task.task().path("ServiceID").asText(), "<service>")
        .replaceAll("\\s+", " ");
  }

  static String script() {
    try {
      return Files.readString(Stack.FOLDER.resolve("inside.sh"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
