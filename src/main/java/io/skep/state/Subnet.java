package io.skep.state;

import io.skep.model.spec.Ipv4Block;
import io.skep.model.spec.NetworkSpec.IpamPool;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;

/**
 * A subnet of a network, with its allocated addresses.
 *
 * @param pool the subnet as the API shows it, with the gateway
 * @param cursor the address allocated last; the search for the next one starts after it
 * @param released when addresses were released that have not been used since. They rest for {@link
 *     #REST}, as connections and DNS answers may still refer to their last holder.
 */
public record Subnet(
    IpamPool pool,
    Ipv4Block block,
    Ipv4Block range,
    long cursor,
    PSet<Long> used,
    PMap<Long, Instant> released) {
  /** How long a released address is not used again, as long as there are others. */
  static final Duration REST = Duration.ofMinutes(2);

  /**
   * Creates a subnet without allocations. The gateway is the first address unless the pool
   * specifies another.
   */
  static Optional<Subnet> of(IpamPool asked) {
    Optional<Ipv4Block> block = Ipv4Block.parse(asked.subnet());
    if (block.isEmpty() || block.get().size() < 4) {
      return Optional.empty();
    }
    Ipv4Block range = Ipv4Block.parse(asked.range()).orElse(block.get());
    long gateway = Ipv4Block.address(asked.gateway()).orElse(block.get().base() + 1);
    String range0 = asked.range();
    IpamPool shown =
        new IpamPool(
            asked.subnet(),
            range0 == null || range0.isEmpty() ? null : range0,
            Ipv4Block.text(gateway),
            asked.auxiliaryAddresses());
    return Optional.of(
        new Subnet(
            shown,
            block.get(),
            range,
            range.base() - 1,
            taken(gateway, asked),
            HashTreePMap.empty()));
  }

  private static PSet<Long> taken(long gateway, IpamPool asked) {
    PSet<Long> taken = HashTreePSet.singleton(gateway);
    Map<String, String> others = asked.auxiliaryAddresses();
    for (String each : others == null ? Map.<String, String>of().values() : others.values()) {
      taken = taken.plusAll(Ipv4Block.address(each).stream().toList());
    }
    return taken;
  }

  /** Allocates the next free address, without regard to rest; returns null if there is none. */
  @Nullable Subnet giving() {
    for (long tried = 0, at = cursor; tried < range.size(); tried++) {
      at = after(at);
      if (isFree(at)) {
        return with(at);
      }
    }
    return null;
  }

  private long after(long address) {
    return address >= range.last() || address < range.base() ? range.base() : address + 1;
  }

  private boolean isFree(long address) {
    return address != block.base() && address != block.last() && !used.contains(address);
  }

  /** Returns the next free address that has rested, or else the one that has rested longest. */
  Optional<String> next(Predicate<String> reserved, Instant now) {
    String rested = null;
    Instant since = null;
    for (long tried = 0, at = cursor; tried < range.size(); tried++) {
      at = after(at);
      Instant free = released.get(at);
      if ((free == null || since == null || free.isBefore(since))
          && isFree(at)
          && !reserved.test(text(at))) {
        if (free == null || free.plus(REST).isBefore(now)) {
          return Optional.of(text(at));
        }
        rested = text(at);
        since = free;
      }
    }
    return Optional.ofNullable(rested);
  }

  /** Returns this address as {@code a.b.c.d/n} if it is in the subnet and free. */
  Optional<String> free(long address) {
    return block.contains(address) && isFree(address)
        ? Optional.of(text(address))
        : Optional.empty();
  }

  /** Returns an auxiliary address as {@code a.b.c.d/n}; empty for any other. */
  Optional<String> reserved(String ip) {
    return Ipv4Block.address(ip).filter(this::isAuxiliary).map(this::text);
  }

  private boolean isAuxiliary(long address) {
    Map<String, String> others = pool.auxiliaryAddresses();
    String ip = Ipv4Block.text(address);
    return others != null
        && others.containsValue(ip)
        && !ip.equals(pool.gateway())
        && address > block.base()
        && address < block.last();
  }

  Subnet with(long address) {
    return new Subnet(pool, block, range, address, used.plus(address), released.minus(address));
  }

  Subnet without(long address, Instant now) {
    return used.contains(address) && !isAuxiliary(address)
        ? new Subnet(pool, block, range, cursor, used.minus(address), released.plus(address, now))
        : this;
  }

  /**
   * Returns the number of addresses that are not available: the first, the last, and the allocated
   * ones.
   */
  public long taken() {
    return used.size() + 2L;
  }

  /** Returns the number of addresses that can still be allocated. */
  public long free() {
    long given = used.stream().filter(range::contains).count();
    long ends = LongStream.of(block.base(), block.last()).filter(range::contains).count();
    return range.size() - ends - given;
  }

  /** Returns the address allocated last, as {@code a.b.c.d/n}. */
  String given() {
    return text(cursor);
  }

  private String text(long address) {
    return Ipv4Block.text(address) + "/" + block.bits();
  }
}
