/**
 * Code that depends on internals of Ratis 3.3.1: its files, its log appenders and its transport.
 * Check this package first when Ratis is upgraded.
 */
@NullMarked
package io.skep.raft.ratis;

import org.jspecify.annotations.NullMarked;
