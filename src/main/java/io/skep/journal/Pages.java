package io.skep.journal;

import java.util.Iterator;
import java.util.List;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** A lazy stream over paged results, which fetches a page only when needed and holds just one. */
public final class Pages<T> extends Spliterators.AbstractSpliterator<T> {
  private final Function<T, List<T>> after;
  private Supplier<List<T>> next;
  private Iterator<T> page = List.<T>of().iterator();

  private Pages(Supplier<List<T>> first, Function<T, List<T>> after) {
    super(Long.MAX_VALUE, Spliterator.ORDERED);
    this.next = first;
    this.after = after;
  }

  /**
   * Returns the elements of all pages up to the first empty one.
   *
   * @param after returns the page that follows an element
   */
  public static <T> Stream<T> stream(Supplier<List<T>> first, Function<T, List<T>> after) {
    return StreamSupport.stream(new Pages<>(first, after), false);
  }

  @Override
  public boolean tryAdvance(Consumer<? super T> action) {
    if (!page.hasNext()) {
      List<T> read = next.get();
      if (read.isEmpty()) {
        next = List::of;
        return false;
      }
      next = () -> after.apply(read.getLast());
      page = read.iterator();
    }
    action.accept(page.next());
    return true;
  }
}
