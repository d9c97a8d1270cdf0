package io.skep.multijvm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * One client creates 500 services without tasks, then updates each, then removes each.
 *
 * @param creations per second, as the others
 */
record WritesInARow(double creations, double updates, double removals) {
  private static final int SERVICES = 500;

  private interface Write {
    void to(String name) throws IOException;
  }

  static WritesInARow measure(Api api) throws IOException {
    double creations =
        rate(name -> api.post("/services/create", Objects.service(name, "bench", 0)).ok());
    Map<String, Long> versions = new HashMap<>();
    for (JsonNode service : api.get("/services").ok()) {
      versions.put(service.at("/Spec/Name").asText(), service.at("/Version/Index").asLong());
    }
    double updates =
        rate(
            name -> {
              ObjectNode spec = Objects.service(name, "bench", 0);
              spec.withObject("/Labels").put("changed", "yes");
              api.post("/services/" + name + "/update?version=" + versions.get(name), spec).ok();
            });
    return new WritesInARow(
        creations, updates, rate(name -> api.send("DELETE", "/services/" + name, "").ok()));
  }

  /** Measures three times, and takes the median of each rate. */
  static WritesInARow median(Api api) throws IOException {
    List<WritesInARow> all = List.of(measure(api), measure(api), measure(api));
    return new WritesInARow(
        middle(all, WritesInARow::creations),
        middle(all, WritesInARow::updates),
        middle(all, WritesInARow::removals));
  }

  private static double middle(List<WritesInARow> all, ToDoubleFunction<WritesInARow> rate) {
    return all.stream().mapToDouble(rate).sorted().toArray()[1];
  }

  private static double rate(Write write) throws IOException {
    long begun = System.nanoTime();
    for (int i = 0; i < SERVICES; i++) {
      write.to("row" + i);
    }
    return SERVICES / ((System.nanoTime() - begun) / 1e9);
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%.0f, %.0f, %.0f", creations, updates, removals);
  }
}
