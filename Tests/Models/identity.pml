/*
 * The admission of data directories under one initial ID, as in `DataIdentity`, `HandshakeRules` and `Admission`.
 *
 * Rule: at most one directory is ever admitted under the ID, so no vote or acknowledgement under it is forgotten.
 *
 * The ID's own member may lose its disk again and again, and so many of its peers lose theirs. Peers are admitted, or take
 * an ID of their own, at any time. There is no member table yet, which would only refuse more.
 *
 * holds: -DMEMBERS=3 -DPEER_LOSSES=1
 * holds: -DMEMBERS=5 -DPEER_LOSSES=1
 * holds: -DMEMBERS=4 -DPEER_LOSSES=0
 * fails: -DMEMBERS=3 -DPEER_LOSSES=0 -DMAJORITY_ADMITS
 * fails: -DMEMBERS=3 -DPEER_LOSSES=0 -DANYONE_OVERRULES
 * fails: -DMEMBERS=3 -DPEER_LOSSES=0 -DSUCCESSOR_VOUCHES
 * fails: -DMEMBERS=3 -DPEER_LOSSES=0 -DFORGETS_ANY_RECORD
 *
 * These are the rule's limits. Two sets of vouching peers share two of them, or one among an even number of members. If
 * those lose their disks too, and the other peers have never met the first directory, nobody objects.
 *
 * fails: -DMEMBERS=5 -DPEER_LOSSES=2
 * fails: -DMEMBERS=4 -DPEER_LOSSES=1
 */

#define DIRECTORIES 3
#define PEERS (MEMBERS - 1)
#define QUORUM (MEMBERS / 2 + 1)

/* A successor is a directory that has taken an ID of its own. */
mtype = { bootstrapping, admitted, successor };

mtype own = bootstrapping;
byte incarnation = 1, vouchers, admissions;
bool vouched[PEERS];
byte losses, at;

#ifdef MAJORITY_ADMITS
#define NEEDED (QUORUM - 1)
#else
#define NEEDED (MEMBERS - QUORUM + 1)
#endif

#ifdef ANYONE_OVERRULES
#define overrules (standing != admitted)
#else
#define overrules (standing != admitted && own == admitted)
#endif

#ifdef SUCCESSOR_VOUCHES
#define mayJudge true
#else
#define mayJudge (standing != successor || own == admitted)
#endif

#ifdef FORGETS_ANY_RECORD
#define isObsolete true
#else
#define isObsolete (known == incarnation)
#endif

inline restart() {
  for (at : 0 .. PEERS - 1) { vouched[at] = false }
  at = 0; vouchers = 0
}

active [PEERS] proctype peer() {
  mtype standing = bootstrapping;
  byte known; /* The incarnation that it has recorded for the ID, or 0. */
end:
  do
  /* It accepts a handshake. The record is durable before the response leaves, which may be lost. */
  :: atomic {
       own != successor && mayJudge && (known == 0 || known == incarnation || overrules) ->
       known = incarnation;
       if
       :: own == bootstrapping && !vouched[_pid] -> vouched[_pid] = true; vouchers++
       :: skip
       fi
     }
  :: d_step { own == successor && isObsolete -> known = 0 }
  :: d_step { standing == bootstrapping -> standing = admitted }
  :: d_step { standing == bootstrapping -> standing = successor; known = 0 }
  :: d_step { losses < PEER_LOSSES -> losses++; standing = bootstrapping; known = 0 }
  od
}

active proctype directory() {
end:
  do
  :: d_step {
       own == bootstrapping && vouchers >= NEEDED ->
       own = admitted; admissions++; assert(admissions == 1); restart()
     }
  /* A peer has refused it. */
  :: d_step { own == bootstrapping -> own = successor; restart() }
  :: d_step { vouchers > 0 -> restart() }
  :: d_step { incarnation < DIRECTORIES -> incarnation++; own = bootstrapping; restart() }
  od
}
