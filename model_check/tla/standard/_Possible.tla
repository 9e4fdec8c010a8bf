------------------------------ MODULE _Possible ------------------------------
(* How often each formula of the keyword _POSSIBLE was true.               *)
(* Source: the module of this name in tlaplus/tlaplus.                     *)
LOCAL INSTANCE TLC
LOCAL INSTANCE TLCExt

_Counts == TLCGetOrDefault("s:_possible", <<>>)
_PrintCounts == PrintT(_Counts)
=============================================================================
