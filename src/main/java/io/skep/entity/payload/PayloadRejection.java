package io.skep.entity.payload;

import io.skep.model.EntityKind;
import io.skep.model.Rejection;
import java.util.List;

/** The rejections of commands that are specific to secrets and configs ("payloads"). */
public sealed interface PayloadRejection extends Rejection {
  record OnlyLabels() implements PayloadRejection {
    @Override
    public Code code() {
      return Code.INVALID_ARGUMENT;
    }

    @Override
    public String message() {
      return "only updates to Labels are allowed";
    }
  }

  record InUse(EntityKind kind, String name, List<String> services) implements PayloadRejection {
    public InUse {
      services = List.copyOf(services);
    }

    @Override
    public Code code() {
      return Code.INVALID_ARGUMENT;
    }

    @Override
    public String message() {
      return "%s '%s' is in use by the following service%s: %s"
          .formatted(kind, name, services.size() == 1 ? "" : "s", String.join(", ", services));
    }
  }
}
