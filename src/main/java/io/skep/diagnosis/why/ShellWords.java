package io.skep.diagnosis.why;

import io.skep.audit.history.DisplayNames;
import io.skep.model.NodeId;
import io.skep.model.display.PlainText;
import io.skep.state.SwarmView;

/** Makes the texts of users and nodes safe in a command that somebody will paste. */
final class ShellWords {
  private ShellWords() {}

  static String quoted(String word) {
    return word.matches("[\\w.,=/:@-]+")
        ? word
        : "'" + PlainText.line(word).replace("'", "'\\''") + "'";
  }

  /** Returns the hostname of a node, or its ID if commands could take that for something else. */
  static String node(SwarmView view, NodeId id) {
    String name = new DisplayNames(view).node(id);
    return name.matches("\\w[\\w.-]*") && view.serviceNamed(name).isEmpty() ? name : id.value();
  }
}
