package io.skep.agent.network.datapath;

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
public final class KernelMonitor implements NetlinkEvents.Listener, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KernelMonitor.class);

  /** The routing mesh's device, each overlay's VXLAN device, bridge and veth, and the tunnel. */
  private static final Pattern OWN_DEVICES =
      Pattern.compile("vxm|(vx|ov|skep)\\d+|" + Tunnel.DEVICE);

  private final NetlinkEvents events;
  private final Runnable onChange;

  /** The indexes of Skep's devices; used by the listening thread only. */
  private final Set<Integer> devices = new HashSet<>();

  private volatile boolean seesAllChanges;

  private KernelMonitor(NetlinkEvents events, Runnable onChange, boolean seesAllChanges) {
    this.events = events;
    this.onChange = onChange;
    this.seesAllChanges = seesAllChanges;
  }

  /** Starts listening. The callback also runs for changes that this process makes. */
  public static KernelMonitor start(Runnable onChange) throws IOException, InterruptedException {
    // Changes by iptables-legacy cause no notifications.
    boolean seesAllChanges = Shell.run("iptables --version").text().contains("nf_tables");
    KernelMonitor monitor = new KernelMonitor(NetlinkEvents.open(), onChange, seesAllChanges);
    Thread.ofPlatform().daemon().name("kernel-monitor").start(monitor::listen);
    return monitor;
  }

  /** Whether the kernel currently reports every change to this monitor. */
  public boolean seesAllChanges() {
    return seesAllChanges;
  }

  private void listen() {
    try {
      onOverflow(); // Catches up on changes from before the subscription.
      events.listen(this);
    } catch (IOException e) {
      LOG.debug("cannot listen for changes of the kernel's settings", e);
    } finally {
      seesAllChanges = false;
    }
  }

  @Override
  public void onLinkChange(Link device, boolean deleted) {
    boolean ours = OWN_DEVICES.matcher(device.name()).matches();
    if (ours || devices.contains(device.master())) {
      onChange.run();
    }
    if (ours && !deleted) {
      devices.add(device.index());
    } else {
      devices.remove(device.index());
    }
  }

  @Override
  public void onDeviceChange(int device) {
    if (devices.contains(device)) {
      onChange.run();
    }
  }

  @Override
  public void onOtherChange() {
    onChange.run();
  }

  @Override
  public void onOverflow() {
    devices.clear();
    try {
      // The PID 0 selects this thread's network namespace.
      Links.read(0).byName().values().forEach(device -> onLinkChange(device, false));
    } catch (IOException e) {
      LOG.debug("cannot list the devices of this host", e);
    }
    onChange.run();
  }

  @Override
  public void close() {
    events.close();
  }
}
