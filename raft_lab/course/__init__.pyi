from .card.picture import rule_card as rule_card
from .exercises.exercise import Exercise as Exercise
from .exercises.function import FunctionExercise as FunctionExercise
from .exercises.puzzle import Puzzle as Puzzle, Standing as Standing, ever as ever
from .exercises.verdict import Verdict as Verdict
from .homework import Homework as Homework
from .lessons.breaking.tasks import AGREE as AGREE, HIDE_A_BUG as HIDE_A_BUG
from .lessons.capstone.tasks import YOUR_RAFT as YOUR_RAFT
from .lessons.clients.tasks import (
    ANSWER_READS as ANSWER_READS,
    APPLY_IN_SESSION as APPLY_IN_SESSION,
    SOLD_SEAT_CALLED_FREE as SOLD_SEAT_CALLED_FREE,
    STALE_READ as STALE_READ,
    STALE_READ_RUN as STALE_READ_RUN,
)
from .lessons.compaction.tasks import (
    CHUNKS as CHUNKS,
    COMPACT as COMPACT,
    INSTALL_SNAPSHOT as INSTALL_SNAPSHOT,
    LEFT_BEHIND as LEFT_BEHIND,
    LEFT_BEHIND_RUN as LEFT_BEHIND_RUN,
    MISSED_SALE as MISSED_SALE,
    PERSIST as PERSIST,
)
from .lessons.design.pictures.claims import review as review
from .lessons.election.tasks import (
    HEARTBEATS as HEARTBEATS,
    HIGHER_TERM as HIGHER_TERM,
    LOG_IS_UP_TO_DATE as LOG_IS_UP_TO_DATE,
    REQUEST_VOTE as REQUEST_VOTE,
    START_ELECTION as START_ELECTION,
    TALLY as TALLY,
    TWO_LEADERS as TWO_LEADERS,
)
from .lessons.etcd.tasks import CHANGE as CHANGE, INCREMENT as INCREMENT, WEB_PAGE as WEB_PAGE
from .lessons.kubernetes.tasks import (
    ELECTOR as ELECTOR,
    HANDOVER as HANDOVER,
    MAY_TAKE_OVER as MAY_TAKE_OVER,
    MAY_WRITE as MAY_WRITE,
)
from .lessons.membership.tasks import (
    HAS_QUORUM as HAS_QUORUM,
    LEAVE_JOINT as LEAVE_JOINT,
    MOVE_HOUSE as MOVE_HOUSE,
    MOVE_HOUSE_RUN as MOVE_HOUSE_RUN,
    MOVE_THE_SHOP as MOVE_THE_SHOP,
    NEXT_STEP as NEXT_STEP,
)
from .lessons.relatives.tasks import CHOOSE as CHOOSE
from .lessons.replication.tasks import (
    ADVANCE_COMMIT_INDEX as ADVANCE_COMMIT_INDEX,
    APPEND_ENTRIES as APPEND_ENTRIES,
    APPEND_REPLY as APPEND_REPLY,
    BACK_UP as BACK_UP,
    BEN_LOSES_HIS_SEAT as BEN_LOSES_HIS_SEAT,
    FIGURE_8 as FIGURE_8,
    FIGURE_8_RUN as FIGURE_8_RUN,
    SEND_ENTRIES as SEND_ENTRIES,
)
from .missing_cells import needs as needs
from .own_raft.milestones import my_lab as my_lab
from .own_raft.servers import borrow as borrow, my_shop as my_shop
from .own_raft.stack import my_etcd as my_etcd
from .practising import practice as practice
from .progress.answers import my_answer as my_answer
from .progress.map import course_map as course_map
from .questions import Option as Option, Question as Question, ask as ask, question as question
from .quiz.cell import quiz_puzzle as quiz_puzzle
from .rules import rule as rule, run_of as run_of
from .safety.widget import safe_or_not as safe_or_not
from .sweeps import (
    Sweep as Sweep,
    sweep as sweep,
    until_committed as until_committed,
    until_led as until_led,
    until_led_again as until_led_again,
)
from .tours import Move as Move, Tour as Tour
