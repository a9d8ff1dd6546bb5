package torture;

import java.util.List;
import java.util.Set;

/// The loopback interface of this machine, which does not support network faults.
record Loopback(List<String> limitations) implements Network {

  @Override
  public Set<Ability> abilities() {
    return Set.of();
  }

  @Override
  public String host(int member) {
    return "127.0.0.1";
  }

  @Override
  public void nameHosts() {}

  @Override
  public String peerHost(int member) {
    return host(member);
  }

  @Override
  public List<String> on(int member, List<String> command) {
    return command;
  }

  @Override
  public void cut(int from, int to) {
    throw new UnsupportedOperationException("cut");
  }

  @Override
  public void lose(int percent) {
    throw new UnsupportedOperationException("lose");
  }

  @Override
  public void slow(Link link, boolean clientsToo) {
    throw new UnsupportedOperationException("slow");
  }

  @Override
  public void move(int member) {
    throw new UnsupportedOperationException("move");
  }

  @Override
  public void heal() {}
}
