package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The shape of large meshes, in the {@link ModelMesh}. Each must become connected and quiet, with few links and short
 * paths.
 */
class LargeMeshTest {
    private static final int SETTLE_SECONDS_MAX = 120;

    @Test
    @Tag("slow")
    void a_hundred_peers_join_churn_split_and_merge() {
        joinChurnSplitAndMerge(100, 7);
    }

    @Test
    @Tag("long")
    void a_thousand_peers_join_churn_split_and_merge() {
        joinChurnSplitAndMerge(1_000, 10);
    }

    @Test
    @Tag("slow")
    void four_hundred_radios_with_a_short_range_form_one_mesh() {
        radios(400, 14, 19);
    }

    @Test
    @Tag("long")
    void a_thousand_radios_with_a_short_range_form_one_mesh() {
        radios(1_000, 23, 30);
    }

    private static void joinChurnSplitAndMerge(int size, int diameterMax) {
        ModelMesh mesh = new ModelMesh(size);
        for (int wave = 0; wave < 5; wave++) {
            mesh.join(size / 5);
            mesh.run(2_000);
        }
        check(mesh, "joined", 1, diameterMax);

        for (int wave = 0; wave < 3; wave++) {
            mesh.leave(size / 10);
            mesh.run(2_000);
            mesh.join(size / 10);
            mesh.run(1_000);
        }
        check(mesh, "churned", 1, diameterMax);

        mesh.setRange((a, b) -> a % 2 == b % 2);
        check(mesh, "split", 2, diameterMax);

        mesh.setRange((a, b) -> true);
        check(mesh, "merged", 1, diameterMax);
    }

    /**
     * Peers at random places in a square, with a range that makes the network about {@code visibleDiameter} hops wide.
     */
    private static void radios(int size, int visibleDiameter, int diameterMax) {
        SplittableRandom random = new SplittableRandom(size);
        double[] x = random.doubles(size).toArray();
        double[] y = random.doubles(size).toArray();
        double range = 1.62 / visibleDiameter;
        ModelMesh mesh = new ModelMesh(size);
        mesh.setRange((a, b) -> (x[a] - x[b]) * (x[a] - x[b]) + (y[a] - y[b]) * (y[a] - y[b]) < range * range);
        mesh.join(size);
        MeshShape visibility = mesh.visibility();
        System.out.println("in range: " + visibility);
        assertThat(visibility.diameter()).isGreaterThanOrEqualTo(visibleDiameter);
        check(mesh, "radios", visibility.islands(), diameterMax);
    }

    private static void check(ModelMesh mesh, String phase, int islands, int diameterMax) {
        int seconds = mesh.settle(SETTLE_SECONDS_MAX);
        MeshShape shape = mesh.shape();
        System.out.println(phase + ": " + shape + "; settled in " + seconds + " s, " + mesh.dials() + " dials so far");
        assertThat(shape.islands()).as(phase).isEqualTo(islands);
        assertThat(shape.diameter()).as(phase).isLessThanOrEqualTo(diameterMax);
        assertThat(shape.maxDegree()).as(phase).isLessThanOrEqualTo(6);
        assertThat(shape.meanDegree()).as(phase).isLessThan(4.5);
    }
}
