/** Decides whether services, nodes and stacks are healthy, from a view and a time; pure. */
@NullMarked
package io.skep.diagnosis.verdict;

import org.jspecify.annotations.NullMarked;
