/** Pure functions that decide whether services, nodes and stacks are healthy. */
@NullMarked
package io.skep.diagnosis.verdict;

import org.jspecify.annotations.NullMarked;
