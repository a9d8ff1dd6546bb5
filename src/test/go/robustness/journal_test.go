package robustness

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"hash/crc32"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"
	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/tests/v3/robustness/model"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

type entryID struct{ index, term uint64 }

type entry struct {
	previous entryID
	proposal []byte // empty for other kinds of entries
}

// journals has all entries that were found in the members' journals, also those that were overwritten later. It reads
// the files itself, as sampo.storage.RecordLog and sampo.wire.JournalSerializer describe them.
type journals map[entryID]entry

// read adds the journal of a member that is down.
func (j journals) read(t *testing.T, dataDir string) {
	volumes, err := filepath.Glob(filepath.Join(dataDir, "member", "journal", strings.Repeat("[0-9]", 19)))
	require.NoError(t, err)
	require.NotEmpty(t, volumes, "the journal in %s", dataDir)
	for _, volume := range volumes {
		db, err := leveldb.OpenFile(volume, &opt.Options{ReadOnly: true})
		require.NoError(t, err)
		events := db.NewIterator(nil, nil)
		for events.Next() {
			row := events.Value()
			j.add(t, row[:len(row)-4]) // without the checksum of the row
		}
		events.Release()
		require.NoError(t, events.Error())
		require.NoError(t, db.Close())
	}
}

func (j journals) add(t *testing.T, event []byte) {
	require.Equal(t, binary.BigEndian.Uint32(event), crc32.Checksum(event[4:], crc32.MakeTable(crc32.Castagnoli)))
	in := bytes.NewReader(event[4:])
	number := func() uint64 {
		value, err := binary.ReadUvarint(in)
		require.NoError(t, err)
		return value
	}
	take := func(size uint64) []byte {
		data := make([]byte, size)
		_, err := io.ReadFull(in, data)
		require.NoError(t, err)
		return data
	}
	number() // of the event
	if hardState := number(); hardState != 0 {
		number() // the term
		if hardState%2 == 0 {
			take(8) // the vote
		}
		if hardState > 2 {
			number() // the last term whose data was lost
		}
	}
	previous := entryID{number(), number()}
	for range number() {
		const proposalKind = 1
		id, kind, data := entryID{previous.index + 1, number()}, number(), take(number())
		found := entry{previous: previous}
		if kind == proposalKind {
			found.proposal = data
		}
		if known, ok := j[id]; ok {
			require.Equal(t, known, found, "Log Matching is violated at %+v", id)
		}
		j[id], previous = found, id
	}
}

// The numbers of the requests that change keys: in Proposal of proposal.proto, and in etcd's InternalRaftRequest.
var etcdField = map[protowire.Number]protowire.Number{2: 4, 3: 5, 4: 6, 5: 7, 7: 8, 8: 9}

// requests returns the requests of the log that ends with the most up-to-date entry. By Leader Completeness it has all
// committed entries. They pass through a WAL, because etcd's conversion to its model reads nothing else.
func (j journals) requests(t *testing.T) []model.EtcdRequest {
	last := slices.MaxFunc(slices.Collect(maps.Keys(j)), func(a, b entryID) int {
		return cmp.Or(cmp.Compare(a.term, b.term), cmp.Compare(a.index, b.index))
	})
	log := make([]*raftpb.Entry, last.index)
	for id := last; id.index > 0; id = j[id].previous {
		found, ok := j[id]
		require.True(t, ok, "no journal has the entry %+v", id)
		log[id.index-1] = &raftpb.Entry{Index: new(id.index), Term: new(id.term), Data: etcdRequest(t, found.proposal)}
	}

	dataDir := t.TempDir()
	wal.SegmentSizeBytes = 1 << 20 // is allocated at once
	file, err := wal.Create(zap.NewNop(), filepath.Join(dataDir, "member", "wal"), nil)
	require.NoError(t, err)
	require.NoError(t, file.Save(&raftpb.HardState{Term: new(last.term), Commit: new(last.index)}, log))
	require.NoError(t, file.Close())
	requests, err := report.PersistedRequests(zap.NewNop(), []string{dataDir})
	require.NoError(t, err)
	return requests
}

// etcdRequest returns nil for a proposal that etcd's model does not know.
func etcdRequest(t *testing.T, proposal []byte) []byte {
	for len(proposal) > 0 {
		field, _, size := protowire.ConsumeField(proposal)
		require.Positive(t, size, "a malformed proposal")
		if number, ok := etcdField[field]; ok {
			request := append(protowire.AppendTag(nil, number, protowire.BytesType), proposal[protowire.SizeTag(field):size]...)
			var parsed etcdserverpb.InternalRaftRequest
			require.NoError(t, proto.Unmarshal(request, &parsed))
			if isWarmUp(parsed.Txn) {
				return nil
			}
			return request
		}
		proposal = proposal[size:]
	}
	return nil
}

// isWarmUp recognizes the transaction that a member sends itself at startup. Its compare is never true, and etcd's
// model has no compare of that kind. If it wrote, the revisions of the replay would differ from those of the events.
func isWarmUp(txn *etcdserverpb.TxnRequest) bool {
	return len(txn.GetCompare()) == 1 && txn.Compare[0].Result == etcdserverpb.Compare_LESS
}
