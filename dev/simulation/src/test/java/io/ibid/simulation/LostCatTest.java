package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * An example of causal order. Bob has lost his cat and finds it again, and no peer may show "great news" under the
 * first post alone.
 */
class LostCatTest extends SessionFixture {
    private static final String POSTS = "SELECT * FROM `posts`";
    private static final String REPLIES = "SELECT * FROM `replies`";

    private SimulatedPeer friend(SimulatedPeer... dials) {
        SimulatedPeer friend = lab.peer(false);
        lab.start(friend, List.of(dials), POSTS, REPLIES);
        return friend;
    }

    private void say(SimulatedPeer who, String collection, String id) {
        lab.write(who, t -> Lab.insert(t, collection, id, "x", 1));
        lab.run(1_000);
    }

    /** Returns the posts that were visible after each of the peer's commits. */
    private List<String> shown(SimulatedPeer peer) {
        return lab.commits.stream()
                .filter(line -> line.startsWith(peer.address()))
                .map(line -> line.split(" ", 3)[2])
                .toList();
    }

    @Test
    void a_reply_never_shows_before_what_it_answers() {
        SimulatedPeer bob = friend();
        SimulatedPeer sue = friend(bob);
        SimulatedPeer alice = friend(bob);
        SimulatedPeer reader = friend(bob);
        say(bob, "posts", "lost");
        lab.network.cut(bob.address(), reader.address());
        say(bob, "posts", "found");
        lab.network.cut(bob.address(), alice.address());
        say(sue, "replies", "great");
        say(alice, "replies", "wonderful");
        Lab.process(reader).database().sync().connect(alice.address());
        lab.run(1_000);
        lab.network.healAll();
        lab.run(3_000);

        assertThat(shown(reader)).containsExactly("posts/lost", "posts/found replies/wonderful", "replies/great");
        assertThat(shown(sue)).containsExactly("posts/lost", "posts/found", "replies/great", "replies/wonderful");
    }
}
