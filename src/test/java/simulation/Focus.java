package simulation;

/// The part of etcd's API that the clients of a run use, and with it the checks of their responses.
enum Focus {
  /// Keys and values. The history of requests and responses must be linearizable.
  KEYS {
    @Override
    Simulation simulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
      return new Simulation(behaviors, this, climate, seed, messages);
    }
  },
  /// Leases and the keys attached to them, beside one client for other keys.
  LEASES {
    @Override
    Simulation simulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
      return new LeaseSimulation(behaviors, climate, seed, messages);
    }
  },
  /// Watches, beside the clients that change keys.
  WATCHES {
    @Override
    Simulation simulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
      return new WatchSimulation(behaviors, climate, seed, messages);
    }
  },
  /// Keys and values, by clients that send their writes again.
  WRITERS {
    @Override
    Simulation simulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
      return new WriterSimulation(behaviors, climate, seed, messages);
    }
  },
  /// A lock or an election, whose clients repeat and abandon their calls at all members.
  LOCKS {
    @Override
    Simulation simulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
      return new LockSimulation(behaviors, climate, seed, messages);
    }
  },
  /// Keys and values, beside a client that sends more writes than the cluster can take.
  HEAVY {
    @Override
    Simulation simulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
      return new HeavySimulation(behaviors, climate, seed, messages);
    }
  },
  /// Keys and values, and then all kinds of requests on long and thin links.
  SITES {
    @Override
    Simulation simulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
      return new SitesSimulation(behaviors, climate, seed, messages);
    }
  },
  /// Withdrawals and handovers, on links that stay cut or lose large messages.
  LINKS {
    @Override
    Run simulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
      return new LinksSimulation(behaviors, climate, seed, messages);
    }
  },
  /// Clients that fill the quota, with keys and with history.
  SPACE {
    @Override
    Simulation simulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
      return new SpaceSimulation(behaviors, climate, seed, messages);
    }
  },

  /// Changes of the members, beside the clients that change keys.
  MEMBERS {
    @Override
    Simulation simulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
      return new MembershipSimulation(behaviors, climate, seed, messages);
    }
  },
  /// Startups, losses and recoveries, beside one client that writes.
  LIVES {
    @Override
    Run simulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
      return new Life(behaviors, climate, seed, messages);
    }
  };

  /// Creates a run, to be started with [Run#run].
  ///
  /// @param messages whether the trace shows every message
  abstract Run simulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages);
}
