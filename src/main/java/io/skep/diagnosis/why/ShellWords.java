package io.skep.diagnosis.why;

import io.skep.audit.history.DisplayNames;
import io.skep.model.NodeId;
import io.skep.model.display.PlainText;
import io.skep.state.SwarmView;

/** Makes text from users and nodes safe in a shell command that somebody will paste. */
final class ShellWords {
  private ShellWords() {}

  static String quoted(String word) {
    return word.matches("[\\w.,=/:@-]+")
        ? word
        : "'" + PlainText.line(word).replace("'", "'\\''") + "'";
  }

  /** Returns a node's hostname, or its ID if the name is unsafe or also names a service. */
  static String node(SwarmView view, NodeId id) {
    String name = new DisplayNames(view).node(id);
    return name.matches("\\w[\\w.-]*") && view.serviceNamed(name).isEmpty() ? name : id.value();
  }
}
