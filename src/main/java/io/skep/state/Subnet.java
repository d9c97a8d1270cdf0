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
 * An IPv4 subnet of a network, with its allocated addresses.
 *
 * @param pool the subnet as the API shows it, with the gateway
 * @param range the part of the block from which addresses are allocated
 * @param cursor the address allocated last; the search for the next one starts after it
 * @param released when each currently unused address was released
 */
public record Subnet(
    IpamPool pool,
    Ipv4Block block,
    Ipv4Block range,
    long cursor,
    PSet<Long> used,
    PMap<Long, Instant> released) {
  /**
   * How long a released address is not reused while others are free, because connections and DNS
   * answers may still refer to its last holder.
   */
  static final Duration REST = Duration.ofMinutes(2);

  /** Creates a subnet without allocations. The gateway defaults to the first address. */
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

  /** Allocates the next free address, ignoring the reuse delay; returns null if none is free. */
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

  /** Returns the next free address past its reuse delay, or else the one released first. */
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

  /** Returns the number of unavailable addresses: network, broadcast and allocated ones. */
  public long taken() {
    return used.size() + 2L;
  }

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
