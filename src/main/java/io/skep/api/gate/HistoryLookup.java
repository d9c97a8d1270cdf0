package io.skep.api.gate;

import io.skep.api.http.ApiException;
import io.skep.api.http.ApiResponse;
import io.skep.audit.history.AmbiguousNameException;
import io.skep.audit.history.DisplayNames;
import io.skep.audit.history.NamedObject;
import io.skep.audit.history.ObjectNames;
import io.skep.audit.history.StoredEvents;
import io.skep.model.EntityKind;
import io.skep.state.SwarmView;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Finds the object, possibly removed, that a history request names. May read from disk. */
public final class HistoryLookup {
  /** Header with the comma-separated ids of previous objects of the same name, newest first. */
  public static final String PREVIOUS_IDS_HEADER = "X-Skep-Earlier";

  private final SwarmView view;
  private final ObjectNames names;

  public HistoryLookup(StoredEvents log, SwarmView view) {
    this(log, view, persistenceId -> true);
  }

  /** Creates a lookup that finds only objects whose persistence id passes {@code visible}. */
  public HistoryLookup(StoredEvents log, SwarmView view, Predicate<String> visible) {
    this.view = view;
    this.names = new ObjectNames(log, view, visible);
  }

  /** Returns the object; throws {@link ApiException} 404 if none matches, 400 if several do. */
  public NamedObject object(EntityKind kind, String nameOrId) {
    return find(List.of(kind), nameOrId)
        .orElseThrow(() -> HistoryErrors.notFound(view, kind + " " + nameOrId + " not found"));
  }

  /** Finds an object of any of these kinds; throws {@link ApiException} 400 if several match. */
  public Optional<NamedObject> find(List<EntityKind> kinds, String nameOrId) {
    try {
      return names.find(kinds, nameOrId);
    } catch (AmbiguousNameException ambiguous) {
      throw new ApiException(400, String.valueOf(ambiguous.getMessage()));
    }
  }

  /**
   * Adds {@link #PREVIOUS_IDS_HEADER} if the client gave a name that other objects had before.
   * Lists only the objects that the client may know of, as decided by {@code visible}.
   */
  public ApiResponse withPreviousIds(
      ApiResponse response, NamedObject object, String nameOrId, Predicate<NamedObject> visible) {
    String ids =
        (nameOrId.equals(object.name()) ? names.previousNamesakes(object) : List.<NamedObject>of())
            .stream()
                .filter(visible)
                .map(each -> DisplayNames.shortId(each.id()))
                .collect(Collectors.joining(","));
    return ids.isEmpty() ? response : response.with(PREVIOUS_IDS_HEADER, ids);
  }
}
