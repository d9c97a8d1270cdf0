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
  static final Duration REUSE_DELAY = Duration.ofMinutes(2);

  /** Creates a subnet without allocations. The gateway defaults to the first address. */
  static Optional<Subnet> of(IpamPool requested) {
    Optional<Ipv4Block> block = Ipv4Block.parse(requested.subnet());
    if (block.isEmpty() || block.get().size() < 4) {
      return Optional.empty();
    }
    Ipv4Block range = Ipv4Block.parse(requested.range()).orElse(block.get());
    long gateway = Ipv4Block.address(requested.gateway()).orElse(block.get().base() + 1);
    String requestedRange = requested.range();
    IpamPool normalized =
        new IpamPool(
            requested.subnet(),
            requestedRange == null || requestedRange.isEmpty() ? null : requestedRange,
            Ipv4Block.text(gateway),
            requested.auxiliaryAddresses());
    return Optional.of(
        new Subnet(
            normalized,
            block.get(),
            range,
            range.base() - 1,
            reservedAddresses(gateway, requested),
            HashTreePMap.empty()));
  }

  private static PSet<Long> reservedAddresses(long gateway, IpamPool requested) {
    PSet<Long> taken = HashTreePSet.singleton(gateway);
    Map<String, String> auxiliary = requested.auxiliaryAddresses();
    for (String each : auxiliary == null ? Map.<String, String>of().values() : auxiliary.values()) {
      taken = taken.plusAll(Ipv4Block.address(each).stream().toList());
    }
    return taken;
  }

  /** Allocates without a reuse delay, to replay events of early releases; null if full. */
  @Nullable Subnet allocateLegacy() {
    for (long tried = 0, at = cursor; tried < range.size(); tried++) {
      at = successor(at);
      if (isFree(at)) {
        return withUsed(at);
      }
    }
    return null;
  }

  private long successor(long address) {
    return address >= range.last() || address < range.base() ? range.base() : address + 1;
  }

  private boolean isFree(long address) {
    return address != block.base() && address != block.last() && !used.contains(address);
  }

  /** Returns the next free address past its reuse delay, or else the one released first. */
  Optional<String> nextFree(Predicate<String> reserved, Instant now) {
    String oldest = null;
    Instant oldestReleasedAt = null;
    for (long tried = 0, at = cursor; tried < range.size(); tried++) {
      at = successor(at);
      Instant releasedAt = released.get(at);
      if ((releasedAt == null || oldestReleasedAt == null || releasedAt.isBefore(oldestReleasedAt))
          && isFree(at)
          && !reserved.test(toCidr(at))) {
        if (releasedAt == null || releasedAt.plus(REUSE_DELAY).isBefore(now)) {
          return Optional.of(toCidr(at));
        }
        oldest = toCidr(at);
        oldestReleasedAt = releasedAt;
      }
    }
    return Optional.ofNullable(oldest);
  }

  Optional<String> cidrIfFree(long address) {
    return block.contains(address) && isFree(address)
        ? Optional.of(toCidr(address))
        : Optional.empty();
  }

  /** Returns an auxiliary address as {@code a.b.c.d/n}; empty for any other. */
  Optional<String> cidrIfAuxiliary(String ip) {
    return Ipv4Block.address(ip).filter(this::isAuxiliary).map(this::toCidr);
  }

  private boolean isAuxiliary(long address) {
    Map<String, String> auxiliary = pool.auxiliaryAddresses();
    String ip = Ipv4Block.text(address);
    return auxiliary != null
        && auxiliary.containsValue(ip)
        && !ip.equals(pool.gateway())
        && address > block.base()
        && address < block.last();
  }

  Subnet withUsed(long address) {
    return new Subnet(pool, block, range, address, used.plus(address), released.minus(address));
  }

  Subnet withReleased(long address, Instant now) {
    return used.contains(address) && !isAuxiliary(address)
        ? new Subnet(pool, block, range, cursor, used.minus(address), released.plus(address, now))
        : this;
  }

  /** Returns the number of unavailable addresses: network, broadcast and allocated ones. */
  public long usedCount() {
    return used.size() + 2L;
  }

  public long freeCount() {
    long allocated = used.stream().filter(range::contains).count();
    long networkAndBroadcast =
        LongStream.of(block.base(), block.last()).filter(range::contains).count();
    return range.size() - networkAndBroadcast - allocated;
  }

  String lastAllocatedCidr() {
    return toCidr(cursor);
  }

  private String toCidr(long address) {
    return Ipv4Block.text(address) + "/" + block.bits();
  }
}
