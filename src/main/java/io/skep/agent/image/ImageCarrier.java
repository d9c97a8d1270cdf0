package io.skep.agent.image;

import io.skep.agent.engine.Engine;
import io.skep.agent.engine.ImageExchange;
import io.skep.agent.engine.ImageExchange.ImageSource;
import io.skep.agent.engine.ImageExchange.Layer;
import io.skep.agent.engine.InsufficientSpaceException;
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
  private static final int MAX_CONFIG_BYTES = 4 << 20;
  private static final int MAX_FAILED_IMAGES = 1000;
  private static final int MAX_LAYERS = 500;
  private static final long MAX_LAYER_BYTES = 1L << 40;

  /** How long an engine may take to start, or to accept more bytes. */
  private static final Duration ENGINE_TIMEOUT = Duration.ofMinutes(1);

  /** An engine is silent while it exports or unpacks, so timeouts assume this minimum rate. */
  private static final long MIN_BYTES_PER_SECOND = 1 << 20;

  /** The timeout for an export whose size is not yet known. */
  private static final Duration EXPORT_TIMEOUT = Duration.ofMinutes(10);

  private final Engine engine;
  private final NodeImages images;

  /**
   * Images whose last transfer failed. They are next read by {@code docker save}, in case reading
   * the engine's image files directly was the cause.
   */
  private final Set<PinnedImage> failedImages = ConcurrentHashMap.newKeySet();

  public ImageCarrier(Engine engine, NodeImages images) {
    this.engine = engine;
    this.images = images;
  }

  @Override
  public Class<ImageCargo> cargoType() {
    return ImageCargo.class;
  }

  private ImageExchange imageExchange() throws IOException {
    return engine.imageExchange().orElseThrow(() -> new IOException("its engine keeps no images"));
  }

  @Override
  public void send(ImageCargo cargo, Link link) throws IOException {
    try (StallWatchdog watchdog = new StallWatchdog(EXPORT_TIMEOUT)) {
      watchdog.guard(() -> send(cargo.image(), link, watchdog));
    }
  }

  private void send(PinnedImage image, Link link, StallWatchdog watchdog) throws IOException {
    DataOutputStream out = new DataOutputStream(link.out());
    DataInputStream in = new DataInputStream(link.in());
    boolean forceExport = failedImages.contains(image);
    ImageSource source = imageExchange().open(image, forceExport);
    List<Layer> layers = source.layers();
    writeOffer(source.config(), layers, out);
    Set<Layer> requested = new LinkedHashSet<>();
    for (Layer layer : layers) {
      if (in.readBoolean()) {
        requested.add(layer);
      }
    }
    Duration timeout = timeoutFor(layers);
    watchdog.resetTimeout(timeout);
    OutputStream monitored = new NotifyingOutputStream(out, () -> watchdog.resetTimeout(timeout));
    try {
      source.write(
          requested,
          layer -> {
            out.writeInt(layers.indexOf(layer));
            return monitored;
          });
      out.flush();
      watchdog.suspend(); // The receiver times out its own engine.
      in.readBoolean(); // the receiver's confirmation
      failedImages.remove(image);
    } catch (IOException e) {
      if (failedImages.size() >= MAX_FAILED_IMAGES) {
        failedImages.clear();
      }
      failedImages.add(image);
      throw e;
    }
  }

  private static void writeOffer(byte[] config, List<Layer> layers, DataOutputStream out)
      throws IOException {
    out.writeInt(config.length);
    out.write(config);
    out.writeInt(layers.size());
    for (Layer layer : layers) {
      out.writeUTF(layer.digest());
      out.writeUTF(layer.mediaType());
      out.writeLong(layer.size());
    }
    out.flush();
  }

  @Override
  public void receive(ImageCargo cargo, Link link) throws IOException {
    DataOutputStream out = new DataOutputStream(link.out());
    DataInputStream in = new DataInputStream(link.in());
    byte[] config =
        in.readNBytes((int) checkRange(in.readInt(), MAX_CONFIG_BYTES, "configuration"));
    List<Layer> layers = new ArrayList<>();
    for (long remaining = checkRange(in.readInt(), MAX_LAYERS, "layers");
        remaining > 0;
        remaining--) {
      layers.add(
          new Layer(
              in.readUTF(), in.readUTF(), checkRange(in.readLong(), MAX_LAYER_BYTES, "layer")));
    }
    try (StallWatchdog watchdog = new StallWatchdog(ENGINE_TIMEOUT)) {
      watchdog.guard(
          () -> {
            try (ImageExchange.Load load = beginLoad(cargo.image(), config, layers, watchdog)) {
              for (Layer layer : layers) {
                out.writeBoolean(load.missing().contains(layer));
              }
              out.flush();
              receiveLayers(layers, load, in, link, watchdog);
              watchdog.resetTimeout(timeoutFor(load.missing()));
              load.finish();
            }
          });
    } catch (InsufficientSpaceException e) {
      throw e; // The cleanup of unused images has already run, and the message says so.
    } catch (IOException e) {
      // Layers can unpack to more than expected. Free space for the next attempt.
      throw DiskUse.isOutOfSpace(String.valueOf(e.getMessage()))
          ? new IOException(e.getMessage() + "; " + images.freeSpace(NodeImages.UNKNOWN_SIZE), e)
          : e;
    }
    out.writeBoolean(true);
  }

  /**
   * Starts loading an image, running the image cleanup first if space is short. The cleanup may
   * remove layers that the image shares, so it runs again whenever the required space has grown.
   */
  private ImageExchange.Load beginLoad(
      PinnedImage image, byte[] config, List<Layer> layers, StallWatchdog watchdog)
      throws IOException {
    long requestedBytes = 0;
    String cleanupMessage = "";
    while (true) {
      try {
        return imageExchange().load(image, config, layers);
      } catch (InsufficientSpaceException e) {
        if (e.requiredBytes() <= requestedBytes) {
          throw new InsufficientSpaceException(
              e.getMessage() + "; " + cleanupMessage, e.requiredBytes());
        }
        requestedBytes = e.requiredBytes();
        watchdog.suspend(); // The cleanup has its own deadline.
        cleanupMessage = images.freeSpace(requestedBytes);
        watchdog.resetTimeout(ENGINE_TIMEOUT);
      }
    }
  }

  private static void receiveLayers(
      List<Layer> layers,
      ImageExchange.Load load,
      DataInputStream in,
      Link link,
      StallWatchdog watchdog)
      throws IOException {
    Set<Layer> remaining = new HashSet<>(load.missing());
    long total = size(remaining);
    long done = 0;
    byte[] buffer = new byte[128 * 1024];
    link.progress(0, total);
    while (!remaining.isEmpty()) {
      watchdog.suspend();
      Layer layer =
          layers.get((int) checkRange(in.readInt(), layers.size() - 1L, "number of a layer"));
      if (!remaining.remove(layer)) {
        throw new IOException("a layer was sent that was not asked for");
      }
      watchdog.resetTimeout(ENGINE_TIMEOUT);
      OutputStream out = load.layer(layer);
      for (long bytesLeft = layer.size(); bytesLeft > 0; ) {
        int length = (int) Math.min(bytesLeft, buffer.length);
        watchdog.suspend(); // The sender times out its own engine.
        in.readFully(buffer, 0, length);
        watchdog.resetTimeout(ENGINE_TIMEOUT);
        out.write(buffer, 0, length);
        bytesLeft -= length;
        done += length;
        link.progress(done, total);
      }
    }
  }

  private static long size(Collection<Layer> layers) {
    return layers.stream().mapToLong(Layer::size).sum();
  }

  private static Duration timeoutFor(Collection<Layer> layers) {
    return ENGINE_TIMEOUT.plusSeconds(size(layers) / MIN_BYTES_PER_SECOND);
  }

  private static long checkRange(long value, long max, String what) throws IOException {
    if (value < 0 || value > max) {
      throw new IOException("%s of the image: %d (expected: 0 to %d)".formatted(what, value, max));
    }
    return value;
  }

  private static final class NotifyingOutputStream extends FilterOutputStream {
    private final Runnable onWrite;

    NotifyingOutputStream(OutputStream out, Runnable onWrite) {
      super(out);
      this.onWrite = onWrite;
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      out.write(bytes, from, length);
      onWrite.run();
    }
  }
}
