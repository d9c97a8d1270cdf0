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
  private final Function<T, List<T>> pageAfter;
  private Supplier<List<T>> nextPage;
  private Iterator<T> page = List.<T>of().iterator();

  private Pages(Supplier<List<T>> firstPage, Function<T, List<T>> pageAfter) {
    super(Long.MAX_VALUE, Spliterator.ORDERED);
    this.nextPage = firstPage;
    this.pageAfter = pageAfter;
  }

  /** Streams pages until one is empty; {@code pageAfter} fetches the page after an element. */
  public static <T> Stream<T> stream(Supplier<List<T>> firstPage, Function<T, List<T>> pageAfter) {
    return StreamSupport.stream(new Pages<>(firstPage, pageAfter), false);
  }

  @Override
  public boolean tryAdvance(Consumer<? super T> action) {
    if (!page.hasNext()) {
      List<T> fetched = nextPage.get();
      if (fetched.isEmpty()) {
        nextPage = List::of;
        return false;
      }
      nextPage = () -> pageAfter.apply(fetched.getLast());
      page = fetched.iterator();
    }
    action.accept(page.next());
    return true;
  }
}
