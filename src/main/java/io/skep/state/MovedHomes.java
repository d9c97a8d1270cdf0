package io.skep.state;

import io.skep.entity.move.MoveSpec;
import io.skep.entity.move.MoveSpec.Host;
import io.skep.entity.move.MoveSpec.Part;
import io.skep.entity.move.MoveSpec.Use;
import io.skep.model.SlotData;
import io.skep.model.SlotData.Home;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * Updates the <i>homes</i> of slots (the nodes that hold their local volumes) after a volume move
 * has switched to the new node. A move consists of parts: groups of volumes that move together. A
 * {@link Use} is one volume of one slot (a service replica). {@link SlotData} also records the
 * slot's last change of node ({@code move}) and the log index of its last task ({@code used}).
 */
record MovedHomes(Host from, Part part) {
  /** How many IDs and host names of a volume's former nodes are remembered. */
  private static final int MAX_MOVED_FROM = 16;

  static DataHomes afterMove(DataHomes before, MoveSpec move, int partNumber) {
    MovedHomes mover = new MovedHomes(move.from(), move.parts().get(partNumber));
    PMap<String, PMap<Long, SlotData>> all = before.services();
    for (Use use : mover.part.uses()) {
      PMap<Long, SlotData> slots = all.getOrDefault(use.service(), HashTreePMap.empty());
      all =
          all.plus(
              use.service(),
              slots.plus(
                  use.slot(),
                  mover.ensureHome(use, slots.getOrDefault(use.slot(), SlotData.NONE))));
    }
    for (String service : List.copyOf(all.keySet())) {
      Map<Long, SlotData> slots = new HashMap<>(new DataHomes(all).of(service));
      slots.replaceAll((slot, data) -> mover.moveHomes(service, slot, data));
      if (!slots.equals(all.get(service))) {
        all = all.plus(service, HashTreePMap.from(slots));
      }
    }
    return new DataHomes(all);
  }

  /** Adds a home on the old host for a slot that only reads the volume, so that it moves too. */
  private SlotData ensureHome(Use use, SlotData data) {
    // The source is the volume's name in the spec, which may be a template.
    Home home = new Home(use.source(), use.volume(), from.id(), from.hostname(), "", 0);
    return data.homesOf(List.of(use.source())).isEmpty()
        ? new SlotData(
            Stream.concat(data.homes().stream(), Stream.of(home)).toList(),
            data.move(),
            data.used())
        : data;
  }

  /** Moves the slot's affected homes, including those that a rollback would restore (undo). */
  private SlotData moveHomes(String service, long slot, SlotData data) {
    List<String> sources =
        part.uses().stream()
            .filter(use -> use.slot() == slot && use.service().equals(service))
            .map(Use::source)
            .toList();
    Function<List<Home>, List<Home>> moveAffected =
        homes ->
            homes.stream()
                .map(
                    home ->
                        Moves.isVolumeOfPart(home, from, part)
                                || (sources.contains(home.source()) && isOnOldHost(home))
                            ? onNewHost(home)
                            : home)
                .toList();
    SlotData.Move lastMove = data.move();
    return new SlotData(
        moveAffected.apply(data.homes()),
        lastMove == null
            ? null
            : new SlotData.Move(
                lastMove.index(), lastMove.to(), moveAffected.apply(lastMove.undo())),
        data.used());
  }

  private boolean isOnOldHost(Home home) {
    return home.node().equals(from.id()) || home.isSameHost(from.hostname(), from.address());
  }

  private Home onNewHost(Home home) {
    Host to = part.to();
    return new Home(
        home.source(),
        home.volume(),
        to.id(),
        to.hostname(),
        to.address(),
        Math.max(1, home.writer()), // Index of its last task; 0 would mean unused.
        home.restored(), // Whether a running rollback made it the home again.
        // Former homes, which have an older copy.
        home.earlier().stream().filter(node -> !node.equals(to.id())).toList(),
        Stream.concat(home.movedFrom().stream(), Stream.of(from.id().value(), from.hostname()))
            .distinct()
            .limit(MAX_MOVED_FROM)
            .toList());
  }
}
