package io.skep.agent.image;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.ImageExchange;
import io.skep.agent.engine.ImageExchange.Layer;
import io.skep.agent.engine.ImageExchange.Source;
import io.skep.agent.engine.NoRoomException;
import io.skep.agent.transfer.Carrier;
import io.skep.agent.transfer.Link;
import io.skep.model.image.DiskUse;
import io.skep.model.image.PinnedImage;
import io.skep.protocol.ImageCargo;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Copies an image from one node's engine to another's. The sender offers the image config and the
 * list of layers, the receiver replies which layers it is missing, and the sender streams those.
 * The receiver trusts nothing: the config must hash to the image ID, and its engine verifies the
 * layers against the config. Layers are not buffered in memory or on disk.
 */
public final class ImageCarrier implements Carrier<ImageCargo> {
  private static final int LARGEST_CONFIG = 4 << 20;
  private static final int MAX_DOUBTFUL = 1000;
  private static final int MOST_LAYERS = 500;
  private static final long LARGEST_LAYER = 1L << 40;

  /** How long an engine may take to start, or to accept more bytes. */
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** An engine is silent while it exports or unpacks, so timeouts grow with size at this rate. */
  private static final long SLOWEST = 1 << 20;

  /** The timeout for an export whose size is not yet known. */
  private static final Duration LONGEST_EXPORT = Duration.ofMinutes(10);

  private final Engine engine;
  private final NodeImages images;

  /**
   * Images whose last transfer failed midway. They are next read through {@code docker save}, in
   * case reading the store's files directly was the cause.
   */
  private final Set<PinnedImage> doubtful = ConcurrentHashMap.newKeySet();

  public ImageCarrier(Engine engine, NodeImages images) {
    this.engine = engine;
    this.images = images;
  }

  @Override
  public Class<ImageCargo> kind() {
    return ImageCargo.class;
  }

  private ImageExchange exchange() throws IOException {
    return engine.exchange().orElseThrow(() -> new IOException("its engine keeps no images"));
  }

  @Override
  public void send(ImageCargo cargo, Link link) throws IOException {
    try (Stall stall = new Stall(LONGEST_EXPORT)) {
      stall.guard(() -> send(cargo.image(), link, stall));
    }
  }

  private void send(PinnedImage image, Link link, Stall stall) throws IOException {
    DataOutputStream out = new DataOutputStream(link.out());
    DataInputStream in = new DataInputStream(link.in());
    boolean exported = doubtful.contains(image);
    Source source = exchange().open(image, exported);
    List<Layer> layers = source.layers();
    offer(source.config(), layers, out);
    Set<Layer> wanted = new LinkedHashSet<>();
    for (Layer layer : layers) {
      if (in.readBoolean()) {
        wanted.add(layer);
      }
    }
    Duration work = time(layers);
    stall.allow(work);
    OutputStream watched = new Watched(out, () -> stall.allow(work));
    try {
      source.write(
          wanted,
          layer -> {
            out.writeInt(layers.indexOf(layer));
            return watched;
          });
      out.flush();
      stall.suspend(); // The receiver times out its own engine.
      in.readBoolean();
      doubtful.remove(image);
    } catch (IOException e) {
      if (doubtful.size() >= MAX_DOUBTFUL) {
        doubtful.clear();
      }
      doubtful.add(image);
      throw e;
    }
  }

  private static void offer(byte[] config, List<Layer> layers, DataOutputStream out)
      throws IOException {
    out.writeInt(config.length);
    out.write(config);
    out.writeInt(layers.size());
    for (Layer layer : layers) {
      out.writeUTF(layer.digest());
      out.writeUTF(layer.type());
      out.writeLong(layer.size());
    }
    out.flush();
  }

  @Override
  public void receive(ImageCargo cargo, Link link) throws IOException {
    DataOutputStream out = new DataOutputStream(link.out());
    DataInputStream in = new DataInputStream(link.in());
    byte[] config = in.readNBytes((int) within(in.readInt(), LARGEST_CONFIG, "configuration"));
    List<Layer> layers = new ArrayList<>();
    for (long left = within(in.readInt(), MOST_LAYERS, "layers"); left > 0; left--) {
      layers.add(
          new Layer(in.readUTF(), in.readUTF(), within(in.readLong(), LARGEST_LAYER, "layer")));
    }
    try (Stall stall = new Stall(PATIENCE)) {
      stall.guard(
          () -> {
            try (ImageExchange.Load load = beginLoad(cargo.image(), config, layers, stall)) {
              for (Layer layer : layers) {
                out.writeBoolean(load.missing().contains(layer));
              }
              out.flush();
              take(layers, load, in, link, stall);
              stall.allow(time(load.missing()));
              load.finish();
            }
          });
    } catch (NoRoomException e) {
      throw e; // The cleanup has already run, and the message says so.
    } catch (IOException e) {
      // Layers can unpack to more than expected. Free space for the next attempt.
      throw DiskUse.isOutOfSpace(String.valueOf(e.getMessage()))
          ? new IOException(e.getMessage() + "; " + images.makeRoom(NodeImages.UNKNOWN_SIZE), e)
          : e;
    }
    out.writeBoolean(true);
  }

  /**
   * Starts loading an image, running the image cleanup first if space is short. The cleanup may
   * remove layers that the image shares, so it runs again whenever the required space has grown.
   */
  private ImageExchange.Load beginLoad(
      PinnedImage image, byte[] config, List<Layer> layers, Stall stall) throws IOException {
    long requested = 0;
    String cleanup = "";
    while (true) {
      try {
        return exchange().load(image, config, layers);
      } catch (NoRoomException e) {
        if (e.bytes() <= requested) {
          throw new NoRoomException(e.getMessage() + "; " + cleanup, e.bytes());
        }
        requested = e.bytes();
        stall.suspend(); // The cleanup has its own deadline.
        cleanup = images.makeRoom(requested);
        stall.allow(PATIENCE);
      }
    }
  }

  private static void take(
      List<Layer> layers, ImageExchange.Load load, DataInputStream in, Link link, Stall stall)
      throws IOException {
    Set<Layer> left = new HashSet<>(load.missing());
    long total = size(left);
    long done = 0;
    byte[] buffer = new byte[128 * 1024];
    link.progress(0, total);
    while (!left.isEmpty()) {
      stall.suspend();
      Layer layer = layers.get((int) within(in.readInt(), layers.size() - 1L, "number of a layer"));
      if (!left.remove(layer)) {
        throw new IOException("a layer was sent that was not asked for");
      }
      stall.allow(PATIENCE);
      OutputStream out = load.layer(layer);
      for (long rest = layer.size(); rest > 0; ) {
        int length = (int) Math.min(rest, buffer.length);
        stall.suspend(); // The sender times out its own engine.
        in.readFully(buffer, 0, length);
        stall.allow(PATIENCE);
        out.write(buffer, 0, length);
        rest -= length;
        done += length;
        link.progress(done, total);
      }
    }
  }

  private static long size(Collection<Layer> layers) {
    return layers.stream().mapToLong(Layer::size).sum();
  }

  private static Duration time(Collection<Layer> layers) {
    return PATIENCE.plusSeconds(size(layers) / SLOWEST);
  }

  private static long within(long value, long most, String what) throws IOException {
    if (value < 0 || value > most) {
      throw new IOException("%s of the image: %d (expected: 0 to %d)".formatted(what, value, most));
    }
    return value;
  }

  private static final class Watched extends FilterOutputStream {
    private final Runnable written;

    Watched(OutputStream out, Runnable written) {
      super(out);
      this.written = written;
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      out.write(bytes, from, length);
      written.run();
    }
  }
}
