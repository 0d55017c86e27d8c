/*
 * A lease's renewals and checkpoints, as in `Lessor` and `LeaseClock`.
 *
 * Rule: no revocation is committed until the TTL has passed since the arrival of an acknowledged renewal.
 *
 * Raft is one log here, whose uncommitted end an election may cut. A deposed leader works on until it notices, but its
 * entries are lost. Each member applies at its own pace. There is one lease, and one renewal at a time, which its client
 * may give up. All clocks run at the same rate. A new leader adds no election timeout, which would only hide faults.
 *
 * holds: -DENTRIES=5
 * fails: -DENTRIES=5 -DIGNORES_PROPOSED_CHECKPOINT
 * fails: -DENTRIES=5 -DIGNORES_APPLIED_CHECKPOINT
 * fails: -DENTRIES=5 -DSKIPS_READ_INDEX
 * fails: -DENTRIES=5 -DACKNOWLEDGES_IN_LATER_TERM
 * fails: -DENTRIES=5 -DLOADS_BEFORE_OWN_ENTRY
 */

#define TTL 2
#define TERMS 3

/* An entry is a checkpoint of so many seconds, or one of these. A checkpoint of 0 stands for the whole TTL. */
#define NOOP 10
#define REVOKE 11

mtype = { following, elected, leading, idle, arrived, confirmed, clearing };

byte entries[ENTRIES], last, committed;
byte term = 1, termStart;

typedef Member {
  mtype role = following;
  byte ownTerm, applied;
  byte stored;  /* The last checkpoint that it has applied. */
  byte pending; /* Its checkpoints that are proposed and not applied. */
  byte left;    /* Its timer. */
};
Member members[2];

mtype renewal = idle;
byte server, renewalTerm;
byte clearedAt; /* The index of the renewal's checkpoint of 0, or 0 while that is not in the log. */
byte offered;   /* What is left of the TTL since this renewal arrived. */
byte promised;  /* The same for the acknowledged renewals. */
bool revoked;

#define me members[id]
#define isCurrent (me.role != following && me.ownTerm == term)
#define decrease(time) time = (time > 0 -> time - 1 : 0)

#if defined(IGNORES_PROPOSED_CHECKPOINT)
#define mustClear (me.stored > 0)
#elif defined(IGNORES_APPLIED_CHECKPOINT)
#define mustClear (me.pending > 0)
#else
#define mustClear (me.stored > 0 || me.pending > 0)
#endif

#ifdef SKIPS_READ_INDEX
#define isConfirmed true
#else
#define isConfirmed (isCurrent || me.role == following)
#endif

#ifdef ACKNOWLEDGES_IN_LATER_TERM
#define stillLeads true
#else
#define stillLeads (me.role == leading && me.ownTerm == renewalTerm)
#endif

#ifdef LOADS_BEFORE_OWN_ENTRY
#define mayLoad true
#else
#define mayLoad (me.applied >= termStart)
#endif

inline append(entry) { entries[last] = entry; last++ }

inline propose(entry) {
  if
  :: isCurrent -> append(entry)
  :: else
  fi
}

inline demote() { me.role = following; me.ownTerm = 0; me.pending = 0; me.left = 0 }

inline endRenewal() { renewal = idle; server = 0; renewalTerm = 0; clearedAt = 0; offered = 0 }

inline acknowledge() { promised = offered; assert(!revoked || promised == 0); endRenewal() }

inline win() {
  do
  :: last > committed -> last--; entries[last] = 0
  :: break
  od;
  clearedAt = (clearedAt > last -> 0 : clearedAt);
  append(NOOP);
  demote();
  term++; termStart = last; me.role = elected; me.ownTerm = term
}

inline apply() {
  if
  :: entries[me.applied] == NOOP && !isCurrent -> demote()
  :: entries[me.applied] == REVOKE -> me.left = 0
  :: entries[me.applied] == 0 -> me.stored = 0
  :: entries[me.applied] > 0 && entries[me.applied] < TTL -> me.stored = entries[me.applied]; decrease(me.pending)
  :: else
  fi;
  me.applied++
}

proctype member(byte id) {
end:
  do
  :: atomic { term < TERMS && last < ENTRIES -> win() }
  :: d_step { me.role != following && !isCurrent -> demote() }
  :: d_step { me.applied < committed -> apply() }
  :: d_step {
       me.role == elected && isCurrent && mayLoad && !revoked ->
       me.role = leading; me.left = (me.stored > 0 -> me.stored : TTL)
     }
  :: d_step {
       me.role == leading && me.left > 0 && me.left < TTL && last < ENTRIES && me.pending < 2 ->
       propose(me.left); me.pending++
     }
  :: d_step { me.role == leading && me.left == 0 && last < ENTRIES -> propose(REVOKE) }

  :: d_step {
       renewal == idle && me.role != following ->
       renewal = arrived; server = id; offered = TTL; me.left = (me.left > 0 -> TTL : 0)
     }
  :: d_step { renewal == arrived && server == id && isConfirmed -> renewal = confirmed }
  :: d_step {
       renewal == confirmed && server == id && me.role == leading && me.left > 0 ->
       me.left = TTL;
       if
       :: mustClear -> renewal = clearing; renewalTerm = me.ownTerm
       :: else -> acknowledge()
       fi
     }
  /* Like any proposal, this one is forwarded to the next leader if it was lost. */
  :: d_step {
       renewal == clearing && server == id && clearedAt == 0 && last < ENTRIES &&
       (isCurrent || me.role == following) ->
       append(0); clearedAt = last
     }
  :: d_step { server == id && clearedAt > 0 && me.applied >= clearedAt && stillLeads -> acknowledge() }
  od
}

init {
  atomic {
    members[0].role = leading; members[0].ownTerm = 1; members[0].left = TTL; promised = TTL;
    run member(0); run member(1)
  }
  do
  :: d_step { decrease(members[0].left); decrease(members[1].left); decrease(offered); decrease(promised) }
  :: d_step { renewal != idle -> endRenewal() }
  :: d_step {
       committed < last && !revoked ->
       revoked = entries[committed] == REVOKE; committed++; assert(!revoked || promised == 0)
     }
  od
}
