package io.skep.audit.proof;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.skep.testdata.Seeds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The tree and its proofs, against published data and a tree that is computed by definition. */
final class MerkleTreeTest {
  /** The leaves and roots with which implementations of Certificate Transparency are tested. */
  private static final List<String> LEAVES =
      List.of(
          "",
          "00",
          "10",
          "2021",
          "3031",
          "40414243",
          "5051525354555657",
          "606162636465666768696a6b6c6d6e6f");

  private static final List<String> ROOTS =
      List.of(
          "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
          "6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d",
          "fac54203e7cc696cf0dfcb42c92a1d9dbaf70ad9e621f4bd8d98662f00e3c125",
          "aeb6bcfe274b70a14fb067a5e5578264db0fa9b51af5e0ba159158f329e06e77",
          "d37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7",
          "4e3bbb1f7b478dcfe71fb631631519a3bca12c9aefca1612bfce4c13a86264d4",
          "76e67dadbcdf1e10e1b74ddc608abd2f98dfb16fbce75277b5232a127f2087ef",
          "ddb89be403809e325750d3d263cd78929c2942b7942a34b77e122c9594a74c8c",
          "5dc9da79a70659a9ad559cb701ded9a2ab9d823aad2f4960cfe370eff4604328");

  @Test
  void rootsAreThoseOfThePublishedTestData() {
    CompactRange tree = CompactRange.empty();
    for (int size = 0; size <= LEAVES.size(); size++) {
      assertThat(HexFormat.of().formatHex(tree.root().bytes())).isEqualTo(ROOTS.get(size));
      if (size < LEAVES.size()) {
        tree.append(Hash.leaf(HexFormat.of().parseHex(LEAVES.get(size))));
      }
    }
  }

  @Test
  void everyProofInSmallTreesHoldsAndNoOtherDoes() {
    RandomGenerator random = Seeds.generator(1);
    Tree tree = new Tree(40);
    for (int size = 1; size <= 40; size++) {
      for (int from = 0; from <= size; from++) {
        var connection = MerkleProof.consistency(from, size, tree);
        Hash older = tree.root(0, from);
        Hash newer = tree.root(0, size);
        assertThat(ProofVerifier.connects(from, older, size, newer, connection)).isTrue();
        assertThat(ProofVerifier.connects(from, older, size, newer, spoilt(connection, random)))
            .isFalse();
        Hash wrong = Hash.leaf(new byte[] {1, 2});
        assertThat(ProofVerifier.connects(from, wrong, size, newer, connection)).isFalse();
        assertThat(from > 0 && ProofVerifier.connects(from, older, size, wrong, connection))
            .isFalse();
      }
      for (int leaf = 0; leaf < size; leaf++) {
        var path = MerkleProof.inclusion(leaf, size, tree);
        Hash hash = tree.hash(0, leaf);
        Hash root = tree.root(0, size);
        assertThat(ProofVerifier.includes(leaf, hash, size, root, path)).isTrue();
        assertThat(ProofVerifier.includes(leaf, hash, size, root, spoilt(path, random))).isFalse();
        assertThat(ProofVerifier.includes(leaf, Hash.EMPTY, size, root, path)).isFalse();
        int other = (leaf + 1) % size;
        assertThat(other != leaf && ProofVerifier.includes(other, hash, size, root, path))
            .isFalse();
      }
    }
  }

  @Test
  void proofsInLargeTreesHold() {
    Tree tree = new Tree(3_000);
    Seeds.check(
        200,
        random -> {
          int size = random.nextInt(1, 3_001);
          int from = random.nextInt(size);
          Hash root = tree.root(0, size);
          var connection = MerkleProof.consistency(from, size, tree);
          assertThat(ProofVerifier.connects(from, tree.root(0, from), size, root, connection))
              .isTrue();
          var path = MerkleProof.inclusion(from, size, tree);
          assertThat(ProofVerifier.includes(from, tree.hash(0, from), size, root, path)).isTrue();
        });
  }

  @Test
  void aTreeContinuesFromItsPeaks() {
    CompactRange whole = CompactRange.empty();
    Tree tree = new Tree(100);
    for (int leaf = 0; leaf < 100; leaf++) {
      whole.append(tree.hash(0, leaf));
      CompactRange continued = CompactRange.of(whole.size(), whole.peaks());
      assertThat(continued.root()).isEqualTo(whole.root()).isEqualTo(tree.root(0, leaf + 1));
    }
    assertThatThrownBy(() -> CompactRange.of(3, List.of(Hash.EMPTY)))
        .hasMessage("peaks: 1 for 3 leaves (expected: 2)");
  }

  @ParameterizedTest
  @CsvSource({"0,256,000", "1234067,256,x001/x234/067", "273,112,273.p/112", "1000,1,x001/000.p/1"})
  void tilesHaveThePathsOfTheSpecification(long index, int width, String path) {
    assertThat(new TilePath(index, width)).hasToString(path);
    assertThat(TilePath.parse(path)).isEqualTo(new TilePath(index, width));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "1", "0001", "x000/001", "001/002", "001.p/0", "001.p/256", "001.p/01"})
  void otherPathsAreRefused(String path) {
    assertThatThrownBy(() -> TilePath.parse(path)).isInstanceOf(IllegalArgumentException.class);
  }

  private static List<Hash> spoilt(List<Hash> proof, RandomGenerator random) {
    List<Hash> other = new ArrayList<>(proof);
    int at = random.nextInt(proof.size() + 1);
    switch (random.nextInt(3)) {
      case 0 -> other.add(at, Hash.EMPTY);
      case 1 -> other.subList(Math.min(at, Math.max(0, proof.size() - 1)), proof.size()).clear();
      default -> other.replaceAll(hash -> Hash.ofChildren(hash, hash));
    }
    if (other.equals(proof)) {
      other.add(Hash.EMPTY);
    }
    return other;
  }

  /** Computes each hash as section 2.1.1 of RFC 9162 defines it. */
  private static final class Tree implements SubtreeHashes {
    private final List<Hash> leaves;
    private final Map<List<Integer>, Hash> known = new HashMap<>();

    Tree(int size) {
      this.leaves =
          LongStream.range(0, size)
              .mapToObj(leaf -> Hash.leaf(ByteBuffer.allocate(8).putLong(leaf).array()))
              .toList();
    }

    Hash root(int start, int end) {
      int size = end - start;
      if (size < 2) {
        return size == 0 ? Hash.EMPTY : leaves.get(start);
      }
      Hash found = known.get(List.of(start, end));
      if (found == null) {
        int half = 1;
        while (half * 2 < size) {
          half *= 2;
        }
        found = Hash.ofChildren(root(start, start + half), root(start + half, end));
        known.put(List.of(start, end), found);
      }
      return found;
    }

    @Override
    public Hash hash(int height, long index) {
      return root((int) (index << height), (int) ((index + 1) << height));
    }
  }
}
