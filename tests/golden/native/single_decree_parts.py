def act_2(st, s, out, o, tmp):
    w0 = ld(st, s)
    if w0 & 0x1800000000000 == 0:
        b9 = 0
        if (not (w0 & 0x3e0000 == 0)) and (not (w0 & 0xf8000000 == 0)):
            x5 = ((((w0 >> 17) & 0x3fffffff) & 30) >> 1) | ((((w0 >> 17) & 0x3fffffff) & 0x7800) >> 11)
            b9 = (x5 & 4 != 0) or (popcount(x5) <= 0) or (x5 & 13 == 1)
        b17 = 1
        if not b9:
            b16 = 0
            if (not (w0 & 0x3e0000 == 0)) and (not (w0 & 0x3e000000000 == 0)):
                x12 = ((((w0 >> 17) & 0x3fffffff) & 30) >> 1) | ((((w0 >> 17) & 0x3fffffff) & 0x1e00000) >> 21)
                b16 = (x12 & 4 != 0) or (popcount(x12) <= 0) or (x12 & 13 == 1)
            b17 = b16
        b24 = 1
        if not b17:
            b23 = 0
            if (not (w0 & 0xf8000000 == 0)) and (not (w0 & 0x3e000000000 == 0)):
                x19 = ((((w0 >> 17) & 0x3fffffff) & 0x7800) >> 11) | ((((w0 >> 17) & 0x3fffffff) & 0x1e00000) >> 21)
                b23 = (x19 & 4 != 0) or (popcount(x19) <= 0) or (x19 & 13 == 1)
            b24 = b23
        if b24:
            sto(out, o, w0 | 0x800000000000)
            o = o + 1
        b30 = 0
        if (not (w0 & 0x3e0000 == 0)) and (not (w0 & 0xf8000000 == 0)):
            x26 = ((((w0 >> 17) & 0x3fffffff) & 30) >> 1) | ((((w0 >> 17) & 0x3fffffff) & 0x7800) >> 11)
            b30 = (x26 & 8 != 0) or (popcount(x26) <= 0) or (x26 & 14 == 2)
        b37 = 1
        if not b30:
            b36 = 0
            if (not (w0 & 0x3e0000 == 0)) and (not (w0 & 0x3e000000000 == 0)):
                x32 = ((((w0 >> 17) & 0x3fffffff) & 30) >> 1) | ((((w0 >> 17) & 0x3fffffff) & 0x1e00000) >> 21)
                b36 = (x32 & 8 != 0) or (popcount(x32) <= 0) or (x32 & 14 == 2)
            b37 = b36
        b44 = 1
        if not b37:
            b43 = 0
            if (not (w0 & 0xf8000000 == 0)) and (not (w0 & 0x3e000000000 == 0)):
                x39 = ((((w0 >> 17) & 0x3fffffff) & 0x7800) >> 11) | ((((w0 >> 17) & 0x3fffffff) & 0x1e00000) >> 21)
                b43 = (x39 & 8 != 0) or (popcount(x39) <= 0) or (x39 & 14 == 2)
            b44 = b43
        if b44:
            sto(out, o, w0 | 0x1000000000000)
            o = o + 1
    if w0 & 0x6000000000000 == 0:
        b53 = 0
        if (not (w0 & 0x7c00000 == 0)) and (not (w0 & 0x1f00000000 == 0)):
            x49 = ((((w0 >> 17) & 0x3fffffff) & 0x3c0) >> 6) | ((((w0 >> 17) & 0x3fffffff) & 0xf0000) >> 16)
            b53 = (x49 & 4 != 0) or (popcount(x49) <= 0) or (x49 & 13 == 1)
        b61 = 1
        if not b53:
            b60 = 0
            if (not (w0 & 0x7c00000 == 0)) and (not (w0 & 0x7c0000000000 == 0)):
                x56 = ((((w0 >> 17) & 0x3fffffff) & 0x3c0) >> 6) | ((((w0 >> 17) & 0x3fffffff) & 0x3c000000) >> 26)
                b60 = (x56 & 4 != 0) or (popcount(x56) <= 0) or (x56 & 13 == 1)
            b61 = b60
        b68 = 1
        if not b61:
            b67 = 0
            if (not (w0 & 0x1f00000000 == 0)) and (not (w0 & 0x7c0000000000 == 0)):
                x63 = ((((w0 >> 17) & 0x3fffffff) & 0xf0000) >> 16) | ((((w0 >> 17) & 0x3fffffff) & 0x3c000000) >> 26)
                b67 = (x63 & 4 != 0) or (popcount(x63) <= 0) or (x63 & 13 == 1)
            b68 = b67
        if b68:
            sto(out, o, w0 | 0x2000000000000)
            o = o + 1
        b74 = 0
        if (not (w0 & 0x7c00000 == 0)) and (not (w0 & 0x1f00000000 == 0)):
            x70 = ((((w0 >> 17) & 0x3fffffff) & 0x3c0) >> 6) | ((((w0 >> 17) & 0x3fffffff) & 0xf0000) >> 16)
            b74 = (x70 & 8 != 0) or (popcount(x70) <= 0) or (x70 & 14 == 2)
        b81 = 1
        if not b74:
            b80 = 0
            if (not (w0 & 0x7c00000 == 0)) and (not (w0 & 0x7c0000000000 == 0)):
                x76 = ((((w0 >> 17) & 0x3fffffff) & 0x3c0) >> 6) | ((((w0 >> 17) & 0x3fffffff) & 0x3c000000) >> 26)
                b80 = (x76 & 8 != 0) or (popcount(x76) <= 0) or (x76 & 14 == 2)
            b81 = b80
        b88 = 1
        if not b81:
            b87 = 0
            if (not (w0 & 0x1f00000000 == 0)) and (not (w0 & 0x7c0000000000 == 0)):
                x83 = ((((w0 >> 17) & 0x3fffffff) & 0xf0000) >> 16) | ((((w0 >> 17) & 0x3fffffff) & 0x3c000000) >> 26)
                b87 = (x83 & 8 != 0) or (popcount(x83) <= 0) or (x83 & 14 == 2)
            b88 = b87
        if b88:
            sto(out, o, w0 | 0x4000000000000)
            o = o + 1
    return o

def inv_agreement_0(st, s, tmp):
    w0 = ld(st, s)
    return (((not (w0 & 0x88000000000000 == 0x88000000000000)) and (not (w0 & 0x808000000000000 == 0x808000000000000)) and (not (w0 & 0x880000000000000 == 0x880000000000000)) and (not (w0 & 0x220000000000000 == 0x220000000000000)) and (not (w0 & 0x2020000000000000 == 0x2020000000000000)) and (not (w0 & 0x2200000000000000 == 0x2200000000000000))) or ((not (w0 & 0x110000000000000 == 0x110000000000000)) and (not (w0 & 0x1010000000000000 == 0x1010000000000000)) and (not (w0 & 0x1100000000000000 == 0x1100000000000000)) and (not (w0 & 0x440000000000000 == 0x440000000000000)) and (not (w0 & 0x4040000000000000 == 0x4040000000000000)) and (not (w0 & 0x4400000000000000 == 0x4400000000000000)))) and (((not (w0 & 0x110000000000000 == 0x110000000000000)) and (not (w0 & 0x1010000000000000 == 0x1010000000000000)) and (not (w0 & 0x1100000000000000 == 0x1100000000000000)) and (not (w0 & 0x440000000000000 == 0x440000000000000)) and (not (w0 & 0x4040000000000000 == 0x4040000000000000)) and (not (w0 & 0x4400000000000000 == 0x4400000000000000))) or ((not (w0 & 0x88000000000000 == 0x88000000000000)) and (not (w0 & 0x808000000000000 == 0x808000000000000)) and (not (w0 & 0x880000000000000 == 0x880000000000000)) and (not (w0 & 0x220000000000000 == 0x220000000000000)) and (not (w0 & 0x2020000000000000 == 0x2020000000000000)) and (not (w0 & 0x2200000000000000 == 0x2200000000000000))))

def check_invariants(st, s, a, tmp):
    if a == 1:
        k0 = ~(gather(ld(st, s), 0x7ff87ffffffe0000) << 0)
        p = 0 + 1 * lshr(wmul(0 ^ k0, -7046029254386353131), 52)
        if ld(tmp, p + 0) ^ k0:
            r = inv_promises_truthful_0(st, s, tmp)
            if r != 1:
                return r
            sto(tmp, p + 0, k0)
        return 1
    if a == 2:
        r = inv_validity_0(st, s, tmp)
        if r != 1:
            return r
        return 1
    if a == 3:
        k0 = ~(gather(ld(st, s), 0x7ffffffffffe0000) << 0)
        p = 4096 + 1 * lshr(wmul(0 ^ k0, -7046029254386353131), 52)
        if ld(tmp, p + 0) ^ k0:
            r = inv_agreement_0(st, s, tmp)
            if r != 1:
                return r
            r = inv_validity_0(st, s, tmp)
            if r != 1:
                return r
            r = inv_promises_truthful_0(st, s, tmp)
            if r != 1:
                return r
            sto(tmp, p + 0, k0)
        return 1
    return 1
def within_constraint(st, s, tmp):
    return 1
def is_terminal(st, s, tmp):
    return 0
def update_pending(st, s, left, tmp):
    if left & 1:
        r = see_0_agreement(st, s, tmp)
        if r < -1:
            return r
        if r == 1:
            left = left - 1
    if left & 2:
        r = see_1_validity(st, s, tmp)
        if r < -1:
            return r
        if r == 1:
            left = left - 2
    if left & 4:
        r = see_2_promises_truthful(st, s, tmp)
        if r < -1:
            return r
        if r == 1:
            left = left - 4
    return left
def check_step(st, s, out, t, a, tmp):
    return 1
def check_stuttering_step(st, s, tmp):
    return 1
def check_step_fully(st, s, out, t, tmp):
    return 1
def canonical(st, s, tmp):
    return 0

def inv_promises_truthful_0(st, s, tmp):
    w0 = ld(st, s)
    b2 = 0
    x3 = (w0 >> 17) & 0x3fffffff
    while x3:
        i1 = ctz(x3)
        x3 = x3 & (x3 - 1)
        b5 = 1
        if not T1[i1]:
            if not T2[i1]:
                return -1
            x4 = (((T3[i1] * 2) + T4[i1]) * 2) + T5[i1]
            b5 = (((w0 >> 51) & 0xfff) & (1 << x4)) != 0
        if (not b5) or ((((w0 >> 51) & 0xfff) & T6[i1]) != 0):
            b2 = 1
            break
    return not b2
