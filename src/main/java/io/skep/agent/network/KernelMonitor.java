package io.skep.agent.network;

import io.skep.agent.netlink.Links;
import io.skep.agent.netlink.Links.Link;
import io.skep.agent.netlink.NetlinkEvents;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a callback when the kernel's network settings change, so that they need not be polled. */
final class KernelMonitor implements NetlinkEvents.Listener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KernelMonitor.class);

  private static final Pattern OURS = Pattern.compile("vxm|(vx|ov|skep)\\d+|" + Tunnel.DEVICE);

  private final NetlinkEvents events;
  private final Runnable changed;

  /** The indexes of Skep's devices; used by the listening thread only. */
  private final Set<Integer> devices = new HashSet<>();

  private volatile boolean sufficient;

  private KernelMonitor(NetlinkEvents events, Runnable changed, boolean sufficient) {
    this.events = events;
    this.changed = changed;
    this.sufficient = sufficient;
  }

  /** Starts listening. The callback also runs for changes that this process makes. */
  static KernelMonitor start(Runnable changed) throws IOException, InterruptedException {
    // Changes by iptables-legacy cause no notifications.
    boolean sufficient = Shell.run("iptables --version").text().contains("nf_tables");
    KernelMonitor monitor = new KernelMonitor(NetlinkEvents.open(), changed, sufficient);
    Thread.ofPlatform().daemon().name("kernel-monitor").start(monitor::listen);
    return monitor;
  }

  /** Whether every change is currently notified. */
  boolean isListening() {
    return sufficient;
  }

  private void listen() {
    try {
      lost(); // Catches up on changes from before the subscription.
      events.listen(this);
    } catch (IOException e) {
      LOG.debug("cannot listen for changes of the kernel's settings", e);
    } finally {
      sufficient = false;
    }
  }

  @Override
  public void link(Link device, boolean gone) {
    boolean ours = OURS.matcher(device.name()).matches();
    if (ours || devices.contains(device.master())) {
      changed.run();
    }
    if (ours && !gone) {
      devices.add(device.index());
    } else {
      devices.remove(device.index());
    }
  }

  @Override
  public void onDevice(int device) {
    if (devices.contains(device)) {
      changed.run();
    }
  }

  @Override
  public void other() {
    changed.run();
  }

  @Override
  public void lost() {
    devices.clear();
    try {
      Links.read(0).byName().values().forEach(device -> link(device, false));
    } catch (IOException e) {
      LOG.debug("cannot list the devices of this host", e);
    }
    changed.run();
  }

  @Override
  public void close() {
    events.close();
  }
}
