package io.skep.compose;

import io.skep.model.display.PlainText;
import io.skep.model.stack.StackSpec;
import java.util.Map;

/** A model, and the stack that it is read for. */
record Project(String stack, Value model, FileFormat format, DeployedStack deployed) {
  String scoped(String key) {
    return stack + "_" + key;
  }

  /** Returns the full name of a network, volume, secret or config. */
  String name(Value declared) {
    Value name = declared.get("name");
    if (declared.get("external").flag()) {
      return name.textOr(declared.key());
    }
    boolean generated = name.text().equals(model.get("name").textOr(stack) + "_" + declared.key());
    return generated ? scoped(declared.key()) : name.textOr(scoped(declared.key()));
  }

  /** Returns the declaration that a service refers to. */
  Value declared(String section, String key, Value reference) {
    if (!model.get(section).has(key)) {
      reference.refuse(
          PlainText.quoted(key) + " is not declared", "a key of the top-level " + section);
    }
    return model.get(section).get(key);
  }

  /** Returns the labels of an object, with that of the stack. */
  Map<String, String> labels(Value owner) {
    Map<String, String> labels = owner.get("labels").mapping();
    labels.put(StackSpec.NAMESPACE, stack);
    return labels;
  }

  /** Whether to honour a key that {@code docker stack deploy} passes over; warns if not. */
  boolean honours(Value value) {
    if (format == FileFormat.STACK && !value.isBlank()) {
      value.ignore("docker stack deploy does the same; --read-as compose honours it");
    }
    return format != FileFormat.STACK && !value.isBlank();
  }
}
