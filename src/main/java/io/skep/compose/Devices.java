package io.skep.compose;

import io.skep.model.display.PlainText;
import io.skep.model.spec.DeviceLabel;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts a Compose service's devices into the container label from which agents add them. A
 * {@link Value} is a node of the file's JSON that can report errors and warnings about itself.
 */
final class Devices {
  private static final Pattern CDI_NAME = Pattern.compile("[\\w.-]+/[\\w.-]+=[\\w.:-]+");
  private static final Pattern PATHS =
      Pattern.compile("(/[^:,]+)(?::(/[^:,]+))?(?::([rwm]{1,3}))?");

  private Devices() {}

  static void addTo(Map<String, String> labels, Value service) {
    Set<String> devices = new LinkedHashSet<>();
    service.get("devices").items().forEach(device -> devices.add(entry(device)));
    for (Value request :
        service.get("deploy").get("resources").get("reservations").get("devices").items()) {
      if (request.get("driver").text().equals("cdi") && !request.get("device_ids").isBlank()) {
        request.get("capabilities").markHandled(); // so it is not reported as an unread key
        request.get("device_ids").items().forEach(device -> devices.add(entry(device)));
      } else {
        request.refuse(
            "a request for a device driver",
            "a CDI device; " + KnownDifference.DEVICE_DRIVER.text());
      }
    }
    if (!devices.isEmpty()) {
      String listed = String.join(",", devices);
      if (!labels.getOrDefault(DeviceLabel.LABEL, listed).equals(listed)) {
        service.get("devices").ignore("the label " + DeviceLabel.LABEL + " takes precedence");
      }
      labels.putIfAbsent(DeviceLabel.LABEL, listed);
    }
  }

  private static String entry(Value device) {
    String text = device.isMapping() ? shortForm(device) : device.text();
    Matcher paths = PATHS.matcher(text);
    if (paths.matches()) {
      return String.join(
          ":",
          paths.group(1),
          Objects.requireNonNullElse(paths.group(2), paths.group(1)),
          Objects.requireNonNullElse(paths.group(3), "rwm"));
    }
    if (!CDI_NAME.matcher(text).matches()) {
      device.refuse(
          PlainText.quoted(text), "/HOST[:/CONTAINER][:rwm] without commas, or a CDI name");
    }
    return text;
  }

  /** Rebuilds the short syntax, which Compose splits at colons even where no path follows. */
  private static String shortForm(Value device) {
    String source = device.get("source").text();
    String target = device.get("target").textOr(source);
    String permissions = device.get("permissions").textOr("rwm");
    return source
        + (target.equals(source) ? "" : ":" + target)
        + (permissions.equals("rwm") ? "" : ":" + permissions);
  }
}
